/** In CI, a missing tool is an error. Elsewhere the tests that need it are skipped. */
export const isCi = ({ CI = "" }: NodeJS.ProcessEnv = process.env): boolean =>
  !["", "0", "false"].includes(CI);
