import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "@todoke/local/base/usage-error";
import { cases } from "../boundaries/cases.ts";
import { runCases, STORES } from "../boundaries/command.ts";
import { readFlags, runInNewFolder } from "../cli.ts";
import { chooseCells, printMatrix, runMatrix } from "../matrix/command.ts";
import { renderReportPage } from "./page.ts";

const usage = `Runs the boundary cases and the crash matrix, and writes the results as one HTML page. Takes
several minutes.

  npm run lab -- report --output DIR

  --output DIR    a new folder for report.html and the raw results
  --quick         run only a sample of the matrix
  --help          print this text

Exit status: 0 as expected, 1 a result differs or Todoke broke a guarantee, 2 nothing was run,
130 after Ctrl-C.
`;

export async function runReportCommand(args: readonly string[]): Promise<number> {
  const flags = readFlags("lab -- report", usage, args, {
    output: { type: "string" },
    quick: { type: "boolean", default: false },
  });
  const { output } = flags;
  if (!output)
    throw new UsageError("The report needs --output DIR, a folder that does not exist yet");
  return runInNewFolder(output, async (folder) => {
    const createSubfolder = (name: string): string => {
      mkdirSync(join(folder, name));
      return join(folder, name);
    };
    const stores = await runCases(
      cases,
      flags.quick ? ["sqlite"] : STORES,
      createSubfolder("boundaries"),
    );
    const chosen = chooseCells(flags.quick ? undefined : ["*"]);
    const matrix = await runMatrix(chosen, createSubfolder("matrix"));
    const status = printMatrix(chosen, matrix);
    writeFileSync(join(folder, "report.html"), renderReportPage(stores, matrix));
    process.stdout.write(`Report: ${join(output, "report.html")}\n`);
    return stores.some(({ differences }) => differences.length > 0) ? 1 : status;
  });
}
