// Reads a script's arguments in the same way for npm and pnpm. run.mjs imports this file, so its
// syntax must also be old enough for Node 14.

/** npm removes the `--` before a script's flags, and pnpm passes it on. */
export function withoutDashes(args) {
  const index = args.indexOf("--");
  // Otherwise the dashes are meant for the script, as in `pnpm dev --stage a -- next dev`.
  const isBeforeFlags = index === 0 || (index > 0 && args[index + 1]?.startsWith("-"));
  return isBeforeFlags ? args.filter((_, position) => position !== index) : args;
}
