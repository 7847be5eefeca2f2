import { parseArgs } from "node:util";
import { defaultIdentity } from "../base/app.ts";
import { normalizeHost } from "../base/hosts.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";

/** @param command what the user types, such as "npm start" */
export const formatUsage = (command: string, hasDemo = false): string => `\
Todoke on this machine: SQS, the consumer, DynamoDB and SNS, without an AWS account.

  ${command}
      runs until Ctrl-C, with the dashboard${hasDemo ? " and demo events" : ""}
  ${withFlags(command)} --once --input FILE
      sends your messages, prints a summary and exits${hasDemo ? "; without --input it sends demo events" : ""}

With --once:
  --input FILE            the messages: JSON lines, formatted objects, or one array
  --with-attributes       each message of FILE is { "body": …, "attributes": { "NAME": "TEXT" } }
  --rows TABLE=FILE       first store the rows of this JSON file in a DynamoDB table; can be repeated
  --encoding NAME         the encoding of --input, such as shift_jis or euc-jp (default: utf-8)
  --deliveries N          send each message N times (default 1)
  --sns-down S            SNS refuses all calls for the first S seconds (default 0);
                          the sweeper publishes those events a minute later
  --json                  print the summary as one line of JSON

Without --once:
  --dashboard-port N      the port of the first dashboard and its API (default 4680, or a free one)
  --route-port N          the port of the first route (default 4690, or a free one)
  --auth token            require a token, and print one for each role (default none)

Always:
  --crash P               kill a consumer or subscriber in a batch with probability P (default 0)
  --skip-subscribers A,B  do not run these subscribers
  --no-subscribers        run no subscriber
  --stage NAME            the stage that sst.config.ts and the functions see (default local)
  --migrate COMMAND       first run your Postgres migrations, with DATABASE_URL and the links set
  --database-host HOST    allow a remote database on this host; can be repeated
  --fifo                  use a FIFO queue and topic
  --fresh                 delete what earlier runs stored
  --state DIR             the folder for tables, queues and logs (default .todoke/state)
  --port N                the port of the local AWS endpoint (default 4600, or a free one)
  --help                  this text

Exit status: 0 all guarantees kept, 1 not kept, 2 a problem in the command or the app, 130 interrupted.
`;

const options = {
  once: { type: "boolean", default: false },
  input: { type: "string" },
  "with-attributes": { type: "boolean", default: false },
  rows: { type: "string", multiple: true },
  encoding: { type: "string" },
  json: { type: "boolean", default: false },
  deliveries: { type: "string" },
  crash: { type: "string" },
  "sns-down": { type: "string" },
  "skip-subscribers": { type: "string", multiple: true },
  "no-subscribers": { type: "boolean", default: false },
  stage: { type: "string", default: defaultIdentity.stage },
  migrate: { type: "string" },
  "database-host": { type: "string", multiple: true },
  fifo: { type: "boolean", default: false },
  fresh: { type: "boolean", default: false },
  state: { type: "string", default: ".todoke/state" },
  port: { type: "string" },
  "dashboard-port": { type: "string" },
  "route-port": { type: "string" },
  auth: { type: "string" },
  help: { type: "boolean", default: false },
} as const;

const flagsThatNeedOnce = [
  "input",
  "with-attributes",
  "rows",
  "encoding",
  "json",
  "deliveries",
  "sns-down",
] as const;
const flagsThatExcludeOnce = ["dashboard-port", "route-port", "auth"] as const;

/** npm passes on only the flags after two dashes. */
const withFlags = (command: string): string =>
  command.startsWith("npm ") ? `${command} --` : command;

export type Flags = ReturnType<typeof parseFlags>;

/** @throws UsageError with one line for the first thing that is wrong */
export function parseFlags(args: readonly string[], command: string) {
  const values = parse(args, command);
  const misplacedFlag = (values.once ? flagsThatExcludeOnce : flagsThatNeedOnce).find(
    (name) => values[name],
  );
  if (misplacedFlag !== undefined) {
    throw new UsageError(
      values.once
        ? `--${misplacedFlag} is for ${misplacedFlag === "route-port" ? "the routes" : "the dashboard"}, which --once does not serve; leave one out`
        : `--${misplacedFlag} works with --once only; add --once, or leave it out`,
    );
  }
  if (values["with-attributes"] && values.input === undefined) {
    throw new UsageError("--with-attributes describes the file of --input; add --input FILE");
  }
  const { auth = "none" } = values;
  if (auth !== "none" && auth !== "token") {
    throw new UsageError(`--auth takes none or token, not "${auth}"`);
  }
  if (!/^[\w-]+$/.test(values.stage)) {
    throw new UsageError(`--stage takes letters, digits and hyphens, not "${values.stage}"`);
  }
  const parseNumber = (name: keyof typeof values, min: number, max: number, whole = true) => {
    const text = values[name];
    if (text === undefined) return undefined;
    const value = String(text).trim() === "" ? Number.NaN : Number(text);
    if (value >= min && value <= max && (!whole || Number.isInteger(value))) return value;
    const kind = whole ? "a whole number" : "a number";
    throw new UsageError(`--${name} takes ${kind} from ${min} to ${max}, not "${text}"`);
  };
  const { once, input, encoding, stage, json, fifo, fresh, state, help } = values;
  return {
    ...({ once, input, encoding, stage, json, fifo, fresh, state, help, auth } as const),
    withAttributes: values["with-attributes"],
    rows: values.rows ?? [],
    migrate: values.migrate,
    databaseHosts: (values["database-host"] ?? []).map(parseDatabaseHost),
    noSubscribers: values["no-subscribers"],
    skipSubscribers: (values["skip-subscribers"] ?? [])
      .flatMap((names) => names.split(/[\s,]+/))
      .filter(Boolean),
    deliveries: parseNumber("deliveries", 1, 100) ?? 1,
    crash: parseNumber("crash", 0, 1, false) ?? 0,
    snsDownSeconds: parseNumber("sns-down", 0, 600) ?? 0,
    port: parseNumber("port", 1, 65_535),
    dashboardPort: parseNumber("dashboard-port", 1, 65_535),
    routePort: parseNumber("route-port", 1, 65_535),
  };
}

function parseDatabaseHost(text: string): string {
  const host = normalizeHost(text);
  if (host !== undefined) return host;
  // The text is not repeated, because it may be a URL with a password.
  throw new UsageError(
    "--database-host takes one host name or IP address, such as db.example.com, and no port or URL",
  );
}

function parse(args: readonly string[], command: string) {
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    // Node's first sentence names the flag. The second is about positionals, which do not apply.
    const [sentence = ""] = messageOf(error).split(". ");
    throw new UsageError(`${sentence}. See ${withFlags(command)} --help`);
  }
}
