// Measures the API's responses, so that they stay below the size that Lambda can return.

/** Lambda returns at most 6 MiB, headers included. */
export const MAX_RESPONSE_BYTES = 6_200_000;

/** What a body adds to Lambda's result. The result is JSON, so the body is escaped once more. */
export const countLambdaBytes = (body: string): number => Buffer.byteLength(JSON.stringify(body));

/** What a value adds to Lambda's result when it is part of a JSON response. */
export const countResponseBytes = (value: string | object): number =>
  countLambdaBytes(JSON.stringify(value));
