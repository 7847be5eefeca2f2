import { parseArgs } from "node:util";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { UsageError } from "@todoke/local/base/usage-error";
import { openReceiptReader } from "@todoke/postgres/receipt-reader";
import { findLost, queryAppliedEvents, type Search } from "./find.ts";
import { forgetLostEvent } from "./forget.ts";
import { type LostEvent, readList, writeList } from "./list.ts";
import { findMissing } from "./missing.ts";

const usage = `Recover events that DynamoDB has recorded and Postgres has lost. The steps are in
docs/repairs.md#recover-lost-commits.
It needs AWS credentials, AWS_REGION, DATABASE_URL and the package pg.

  todoke recover find FILE    list them in a new file, and change nothing
    --inbox TABLE             the consumer's inbox
    --component APP/NAME      the names of the app and of the component
    --type TYPE               can be repeated (default: the types that Postgres knows)
    --subscriber NAME         list what this subscriber has lost
    --subscriber-inbox TABLE  that subscriber's inbox

  todoke recover forget FILE  delete their receipts and inbox rows, so that you can send them again
    --unsure                  also those marked as unsure. Check them first

  todoke recover check FILE   print those that Postgres still lacks

Find events that a restored inbox has lost. The steps are in docs/rollback.md.
It needs AWS credentials and AWS_REGION, and changes nothing.

  todoke recover missing OLD RESTORED  print the ids that only the table OLD has a receipt or
                                       committed rows for
`;

const FIND_FLAGS = {
  inbox: { type: "string" },
  component: { type: "string" },
  type: { type: "string", multiple: true },
  subscriber: { type: "string" },
  "subscriber-inbox": { type: "string" },
} as const;

type Databases = Pick<Search, "dynamodb" | "postgres">;
type Step = (file: string, args: string[], databases: Databases) => Promise<0 | 1>;

const print = (line: string) => process.stdout.write(`${line}\n`);

/**
 * `todoke recover`: finds the events that Postgres or a restored inbox has lost, so that they can
 * be sent again. Only the step `forget` changes DynamoDB: it makes them stop counting as
 * duplicates.
 *
 * @returns the exit status: 1 if events of the list are left for this step
 */
export async function recover(args: readonly string[]): Promise<0 | 1> {
  const [name, file, ...flags] = args;
  if (name === undefined || args.includes("--help")) {
    process.stdout.write(usage);
    return 0;
  }
  if (name === "missing") return printMissing(args.slice(1));
  const step = steps.get(name);
  if (step === undefined || file === undefined || file.startsWith("-")) {
    throw new UsageError(
      "todoke recover takes find FILE, forget FILE, check FILE or missing OLD RESTORED",
    );
  }
  const url = process.env.DATABASE_URL;
  if (!url) throw new UsageError("Set DATABASE_URL to the database that the events write to");
  const postgres = await openReceiptReader(url);
  return step(file, flags, { dynamodb: createClient(), postgres }).finally(() => postgres.close());
}

const createClient = () => new DynamoDBClient({ maxAttempts: 8 });

/** The total goes to stderr, so that the ids can go to a file. */
async function printMissing(args: string[]): Promise<0 | 1> {
  const [old, restored, ...others] = parseArgs({ args, allowPositionals: true }).positionals;
  if (!old || !restored || others.length > 0) {
    throw new UsageError("todoke recover missing takes two tables: the old and the restored inbox");
  }
  const { ids, markedCount } = await findMissing(createClient(), old, restored);
  for (const id of ids) print(id);
  process.stderr.write(`${ids.length} missing\n`);
  if (markedCount > 0) {
    process.stderr.write(
      `${markedCount} marked ids are missing too. Before you resume the consumer, export the ids that your rows hold now, and run todoke mark-applied again\n`,
    );
  }
  return ids.length + markedCount > 0 ? 1 : 0;
}

const findAll: Step = async (file, args, databases) => {
  const { values } = parseArgs({ args, options: FIND_FLAGS });
  const { inbox, component, type: types, subscriber: name, "subscriber-inbox": table } = values;
  if (!inbox || !component)
    throw new UsageError("todoke recover find needs --inbox and --component");
  const subscriber = name && table ? { name, inbox: table } : undefined;
  if (subscriber === undefined && (name ?? table) !== undefined) {
    throw new UsageError("Give both --subscriber and --subscriber-inbox");
  }
  const search = { ...databases, inbox, component, types, subscriber };
  const { lost, confirmed, uncheckedTypes } = await findLost(search);
  writeList(file, lost);
  const unsure = lost.filter((event) => event.unsure).length;
  print(`${confirmed} in both databases, ${lost.length - unsure} lost, ${unsure} unsure`);
  if (uncheckedTypes.length > 0) print(`Types not checked: ${uncheckedTypes.join(", ")}`);
  return 0;
};

const forgetAll: Step = async (file, args, databases) => {
  const { values } = parseArgs({ args, options: { unsure: { type: "boolean" } } });
  const processEvent = async (event: LostEvent) => {
    if (await isApplied(event, databases)) return "applied";
    return event.unsure && !values.unsure ? "unsure" : forgetLostEvent(event, databases.dynamodb);
  };
  return processList(file, processEvent, ["forgotten", "applied"]);
};

const checkAll: Step = async (file, args, databases) => {
  // Refuses every flag.
  parseArgs({ args });
  const processEvent = async (event: LostEvent) =>
    (await isApplied(event, databases)) ? "applied" : "missing";
  return processList(file, processEvent, ["applied"]);
};

const steps = new Map(Object.entries({ find: findAll, forget: forgetAll, check: checkAll }));

const isApplied = async (event: LostEvent, { postgres }: Databases): Promise<boolean> =>
  (await queryAppliedEvents([event], event.component, postgres)).size > 0;

/** Goes through the list. Prints each event whose outcome is not `done`, and then the totals. */
async function processList(
  file: string,
  processEvent: (event: LostEvent) => Promise<string>,
  done: readonly string[],
): Promise<0 | 1> {
  const totals = new Map(done.map((outcome) => [outcome, 0]));
  for (const event of readList(file)) {
    const outcome = await processEvent(event);
    totals.set(outcome, (totals.get(outcome) ?? 0) + 1);
    if (!done.includes(outcome)) print(`${outcome}\t${event.event_id}`);
  }
  print([...totals].map(([outcome, count]) => `${count} ${outcome}`).join(", "));
  return totals.size > done.length ? 1 : 0;
}
