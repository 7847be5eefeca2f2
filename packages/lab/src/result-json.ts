import { guarantees } from "./guarantees.ts";

/**
 * Formats the result of a lab command as JSON. It adds the fields that scripts written for version
 * 0.1 read: `announcedTwice`, and the guarantees as numbers in `promise` and `breaks`.
 */
export const toResultJson = (result: unknown): string =>
  JSON.stringify(result, (_, value) => {
    if (value?.publishedTwice !== undefined)
      return { ...value, announcedTwice: value.publishedTwice };
    if (value?.guarantee === undefined && value?.breaks === undefined) return value;
    return {
      ...value,
      ...(value.guarantee && { promise: guarantees.indexOf(value.guarantee) + 1 }),
      ...(value.breaks && {
        expectedGuarantee: value.breaks,
        breaks: guarantees.indexOf(value.breaks) + 1,
      }),
    };
  });
