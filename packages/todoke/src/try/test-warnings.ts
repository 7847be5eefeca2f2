import { createWarnings, type Warnings } from "@todoke/core/diagnostics/warnings";

/**
 * Prints each warning of one call of `todoke/test`, and collects its text.
 *
 * @param first the warnings about the call's own arguments, which are printed at once
 */
export function collectWarnings(): {
  readonly warn: Warnings;
  readonly warnings: readonly string[];
} {
  const warnings: string[] = [];
  const warn = createWarnings(({ code, text }) => {
    warnings.push(text);
    process.stderr.write(`Todoke warning: ${text} [${code}]\n`);
  });
  return { warn, warnings };
}
