// Turns the result of `todoke check --json` into a line of the report of `npm run prove`.
import * as z from "zod";
import { type Ended, ERROR_LINES, extractJson, takeLastLines } from "./program.ts";
import { failed, held, notTried, type Verdict } from "./verdict.ts";

const Report = z.object({
  checks: z.array(
    z.object({
      component: z.string(),
      id: z.string(),
      subject: z.string().optional(),
      result: z.string(),
      message: z.string(),
    }),
  ),
});

/** @returns the line, and the paragraphs that the report quotes for it */
export function judgeCheck({ status, output }: Ended): { verdict: Verdict; quotes: string[] } {
  const findings = Report.safeParse(extractJson(output))
    .data?.checks.filter(({ result }) => result !== "ok" && result !== "note")
    // The proof's app has alarms without a recipient on purpose. Another line of the report says
    // so.
    .filter(({ id, result }) => !(id === "alarms" && result === "warning"))
    .map(({ result, component, id, subject, message }) => {
      const name = [component, id, subject].filter(Boolean).join(" ");
      return `${result} ${name}: ${message}`;
    });
  if (status === 0 && findings?.length === 0) {
    const verdict = held("each function reaches what it needs, and the settings are right");
    return { verdict, quotes: [] };
  }
  const quotes = [
    `todoke check says:\n${takeLastLines(findings?.join("\n") ?? output, ERROR_LINES)}`,
  ];
  // If the command has succeeded, the findings are warnings. They are quoted, because one can say
  // that a function's access was not checked.
  if (status === 0 && findings)
    return { verdict: held("but with warnings, which are below"), quotes };
  return { verdict: (status === 1 ? failed : notTried)("its findings are below"), quotes };
}
