import { chainTransforms as applyInOrder } from "../args/function-args.ts";

/**
 * Changes the arguments of a resource, as in SST's own components: an object replaces arguments,
 * and a function changes them in place.
 *
 * @see https://sst.dev/docs/components#transform
 */
export type Transform<Args> =
  Partial<Args> | ((args: Args, opts: $util.CustomResourceOptions, name: string) => void);

/** One transform that applies several in order. */
export const inOrder = <Args extends object>(
  ...transforms: readonly (Transform<Args> | undefined)[]
): ((args: Args, opts: $util.CustomResourceOptions, name: string) => undefined) =>
  applyInOrder(...transforms);
