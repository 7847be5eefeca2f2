// Turns the arguments of `npm test` into runs of Vitest.
import { relative, resolve } from "node:path";
import { UsageError } from "@todoke/local/base/usage-error";
import { parseCLI } from "vitest/node";
import {
  defaultParts,
  getTestPart,
  listFilesOfPart,
  type PartName,
  partNames,
  root,
} from "./parts.ts";

export interface Run {
  /** For Vitest. */
  readonly args: readonly string[];
  readonly usesPglite: boolean;
}

export interface Plan {
  readonly runs: readonly Run[];
  /** Empty if the user gave a path. */
  readonly leftOut: readonly PartName[];
  /** Whether to print a line for each package. Otherwise each file gets one, with its time. */
  readonly isBrief: boolean;
}

/** What `--part` accepts. */
const choices = new Map<string, readonly PartName[]>([
  ...partNames.map((name) => [name, [name]] as const),
  ["all", partNames],
  ["rest", partNames.filter((name) => !defaultParts.includes(name))],
]);

/**
 * @param argv paths, `--part NAME`, and flags of Vitest
 * @throws UsageError for an unknown part
 */
export function planTestRuns(argv: readonly string[]): Plan {
  const { named, args } = takeParts(argv);
  const { filter: paths } = parseCLI(["vitest", "run", ...args]);
  // A path alone runs once, whichever parts it is in.
  if (named.length === 0 && paths.length > 0) {
    return { runs: [{ args, usesPglite: false }], leftOut: [], isBrief: false };
  }

  const chosen = named.length > 0 ? named : defaultParts;
  const flags = args.filter((arg) => !paths.includes(arg));
  const isWanted = (file: string) =>
    paths.length === 0 || paths.some((path) => file.includes(toPathFromRoot(path)));
  // Parts share a run where they can, so that no CPU core waits for the last file of a part.
  const runs = [true, false].flatMap((usesPglite) => {
    const files = partNames
      .filter(
        (name) => chosen.includes(name) && (getTestPart(name).usesPglite ?? false) === usesPglite,
      )
      .flatMap(listFilesOfPart)
      .filter(isWanted);
    return files.length > 0 ? [{ args: [...files, ...flags], usesPglite }] : [];
  });
  const leftOut = paths.length > 0 ? [] : partNames.filter((name) => !chosen.includes(name));
  const isBrief = paths.length === 0 && chosen.every((name) => defaultParts.includes(name));
  return { runs, leftOut, isBrief };
}

const toPathFromRoot = (path: string) => relative(root, resolve(root, path)).replaceAll("\\", "/");

function takeParts(argv: readonly string[]): { named: PartName[]; args: string[] } {
  const named: PartName[] = [];
  const args: string[] = [];
  const remaining = argv.flatMap((arg) => (arg.startsWith("--part=") ? arg.split("=") : arg));
  for (let arg = remaining.shift(); arg !== undefined; arg = remaining.shift()) {
    if (arg !== "--part") {
      args.push(arg);
      continue;
    }
    const names = choices.get(remaining.shift() ?? "");
    if (!names) throw new UsageError(`--part takes one of: ${[...choices.keys()].join(", ")}.`);
    named.push(...names);
  }
  return { named, args };
}
