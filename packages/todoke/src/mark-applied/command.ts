import { readFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { basename } from "node:path";
import { buffer } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { isoTime, sleep } from "@todoke/core/base/time";
import { putAuditEntry } from "@todoke/core/ops/audit";
import {
  type IdState,
  lookUpIds,
  type Marking,
  markIds,
} from "@todoke/core/recording/mark-applied";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { decodeFile } from "@todoke/local/commands/text-file";
import { createAuditEntry } from "@todoke/operations/activity/activity";
import { createClients } from "../check/clients.ts";
import { type DeployedComponent, findStage } from "../check/stage.ts";
import { type IdList, parseList } from "./list.ts";

const usage = `Mark events that another program has applied. The consumer then skips them: it writes nothing and
publishes nothing. This is permanent. The steps are in docs/recipes/replace-a-handler.md.
Run it in the app's folder, with your AWS credentials. It can be repeated.

  todoke mark-applied FILE --stage production --dry-run
  todoke mark-applied FILE --stage production

FILE has one id on each line, or is CSV, TSV, psql's output, JSON or JSON Lines. With -, it reads stdin.

  --dry-run         show and look up the ids, and change nothing
  --column NAME     the column or the JSON field with the ids
  --prefix TEXT     put this before each id, for example stripe/
  --exact           also accept ids that look damaged. In a plain list, each whole line is an id
  --encoding NAME   for example shift_jis (default: utf-8)
  --component NAME  if the stage has several
  --state DIR       with --stage local: the state folder of todoke start (default: .todoke/state)
`;

const FLAGS = {
  stage: { type: "string" },
  "dry-run": { type: "boolean" },
  column: { type: "string" },
  prefix: { type: "string" },
  exact: { type: "boolean" },
  encoding: { type: "string" },
  component: { type: "string" },
  state: { type: "string", default: ".todoke/state" },
  help: { type: "boolean", short: "h" },
} as const;

const SHOWN_IDS = 5;

const print = (line: string) => process.stdout.write(`${line}\n`);
const printNote = (line: string) => process.stderr.write(`${line}\n`);

/**
 * `todoke mark-applied`: marks the ids of events that another program has applied, so that the
 * consumer skips those events.
 *
 * @throws UsageError, or an Error that says how to continue
 */
export async function markApplied(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: FLAGS,
    allowPositionals: true,
  });
  if (values.help) return void process.stdout.write(usage);
  const [file, ...others] = positionals;
  if (file === undefined || others.length > 0) {
    throw new UsageError("todoke mark-applied takes one file with the ids, or - for stdin");
  }
  const { stage } = values;
  if (!stage) throw new UsageError("The stage is missing. Add it, for example: --stage production");

  // The whole list is checked before anything is written.
  const name = file === "-" ? "stdin" : file;
  const bytes = await (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error) => {
    throw new UsageError(`${name} cannot be read: ${messageOf(error)}`);
  });
  const list = parseList(decodeFile(name, bytes, { encoding: values.encoding }), name, values);
  printList(list, name);

  const { components, variables } = findStage(stage, values.state);
  const component = chooseComponent(components, values.component);
  print(`Stage ${stage}, component ${component.name}, inbox ${component.inbox}`);
  const { dynamodb, destroy } = createClients(variables, component.topic.split(":")[3] ?? "");
  const at = isoTime(Date.now());
  const tables = { ProcessedEvents: component.inbox };
  const inbox = { dynamodb, tables, clock: Date.now, sleep, random: Math.random, at };
  try {
    const states = await lookUpIds(list.ids, {
      ...inbox,
      ...createProgressPrinter("Looked up", list.ids.length),
    });
    if (values["dry-run"]) return printTotals(states, "Nothing was changed.");

    const newIds = filterIdsByState(states, "new");
    const audit = createAuditWrite(component, `${newIds.length} ids of ${basename(name)}`);
    const marked = await markIds(newIds, audit, {
      ...inbox,
      ...createProgressPrinter("Marked", newIds.length),
    });
    printTotals(new Map([...states, ...marked]), "The consumer skips them all.");
  } catch (error) {
    throw new Error(`It has not finished: ${messageOf(error)}\nFix the cause, and run it again.`);
  } finally {
    destroy();
  }
}

function chooseComponent(components: readonly DeployedComponent[], name: string | undefined) {
  const [chosen, ...others] = components.filter(
    (component) => name === undefined || component.name === name,
  );
  if (chosen && others.length === 0) return chosen;
  const names = components.map((component) => component.name).join(", ");
  throw new UsageError(`Name one of the stage's components with --component: ${names}`);
}

function createAuditWrite({ ops }: DeployedComponent, reason: string) {
  const actor = { name: `${getUserName()} (command line)`, reason };
  const entry = createAuditEntry("events.mark_applied", actor, {
    clock: Date.now,
    random: Math.random,
  });
  return putAuditEntry({ Ops: ops }, entry);
}

function getUserName(): string {
  try {
    return userInfo().username;
  } catch {
    // A container's user may have no name.
    return "unknown";
  }
}

function printList({ ids, repeats }: IdList, name: string): void {
  // Many repeats can mean a wrong column, such as the customer's id.
  const repeated = repeats > 0 ? ` (repeated values: ${repeats})` : "";
  print(`${name} has ${ids.length} ids${repeated}. eventId must return exactly these:`);
  for (const id of ids.slice(0, SHOWN_IDS)) print(`  ${id}`);
  if (ids.length > SHOWN_IDS + 1) print("  …");
  if (ids.length > SHOWN_IDS) print(`  ${ids.at(-1)}`);
}

/** Prints at most one line a second, and the last one. Whole lines also suit the log of a CI job. */
function createProgressPrinter(
  verb: string,
  total: number,
): Pick<Marking, "onProgress" | "onRetry"> {
  let [done, printedAt] = [0, Date.now()];
  function show(suffix: string): void {
    if (done < total && Date.now() - printedAt < 1_000) return;
    printedAt = Date.now();
    printNote(`${verb} ${done} of ${total}${suffix}`);
  }
  return {
    onProgress(count) {
      done += count;
      show("");
    },
    onRetry: (error) => show(`. Retrying after: ${error}`),
  };
}

const filterIdsByState = (states: ReadonlyMap<string, IdState>, wanted: IdState): string[] =>
  [...states].flatMap(([id, state]) => (state === wanted ? id : []));

function printTotals(states: ReadonlyMap<string, IdState>, result: string): void {
  const added = filterIdsByState(states, "new").length;
  print(`${added} new, ${states.size - added} known. ${result}`);
  const recorded = filterIdsByState(states, "recorded");
  if (recorded.length === 0) return;
  print(
    `The consumer has already handled ${recorded.length} of the known events. Check whether they were applied twice:`,
  );
  for (const id of recorded) print(`  ${id}`);
}
