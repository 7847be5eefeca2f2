// In `todoke/test`, a secret without a value has its own name as the value. Advice about the form
// of that value would not tell the user that the secret is missing.

/** By the value that stands in for the secret. Only `todoke/test` adds to it. */
export const unsetSecretAdvice = new Map<string, string>();
