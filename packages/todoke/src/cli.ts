#!/usr/bin/env node
import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { Role, roles } from "@todoke/api/contract";
import { createToken, type HashedToken, parseTokens } from "@todoke/api/http/access";
import { version } from "@todoke/core/base/version";
import { UsageError } from "@todoke/local/base/usage-error";
import { receiptsTable } from "@todoke/postgres/receipts";

const usage = `Run your app on this machine, with its tables and the dashboard. No AWS account is needed.

  todoke start [COMPONENT]
  todoke start --help

Manage the tokens for a stage's dashboard and API. The stage stores only their hashes.

  todoke token create --stage production --role operator --name hanako --expires-in-days 90
  todoke token list --stage production
  todoke token remove ID --stage production

  --role R             ${roles.join(", ")}
  --name N             the user's name in the activity log (default: the role)
  --expires-in-days N  when the token expires (default: never)

Print the SQL of the table that Todoke needs in Postgres, for your migrations.

  todoke sql

Find events whose rows Postgres has lost, so that you can send them again.

  todoke recover --help

Print the version of this build.

  todoke --version
`;

/** Runs SST's CLI in the current folder. */
const sst = (args: readonly string[], input = ""): string =>
  execFileSync("npx", ["sst", ...args], {
    encoding: "utf8",
    input,
    shell: process.platform === "win32",
    stdio: ["pipe", "pipe", "pipe"],
  });

function readTokens(stage: string): readonly HashedToken[] {
  try {
    // SST lists the fallback secrets first, then the stage's own.
    const lines = sst(["secret", "list", "--stage", stage]).split("\n");
    const secret = lines.findLast((line) => line.startsWith(SECRET));
    return secret === undefined ? [] : parseTokens(secret.slice(SECRET.length));
  } catch (error) {
    if (String(Object(error).stderr).includes("No secrets found")) return [];
    throw error;
  }
}
const SECRET = "OpsTokens=";

/** @returns a reminder to deploy, because a function reads its secrets as of its last deploy */
function storeTokens(stage: string, tokens: readonly HashedToken[]): string {
  // Passed on standard input, because other users of this machine can read arguments.
  sst(["secret", "set", "OpsTokens", "--stage", stage], JSON.stringify(tokens));
  return `Takes effect after the next deploy: npx sst deploy --stage ${stage}\n`;
}

const NODE = 24;

async function start(args: readonly string[]): Promise<void> {
  if (Number.parseInt(process.versions.node, 10) < NODE) {
    throw new UsageError(
      `todoke start needs Node ${NODE} or later and this is ${process.version}: install it from https://nodejs.org`,
    );
  }
  const { startApp } = await import("./start.ts");
  return startApp(args);
}

/** @returns the text to print */
function manageTokens(args: readonly string[]): string {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      stage: { type: "string" },
      role: { type: "string" },
      name: { type: "string" },
      "expires-in-days": { type: "string" },
      help: { type: "boolean" },
    },
  });
  const { stage, name = values.role ?? "" } = values;
  const [subject, command, id] = positionals;
  if (values.help || subject === undefined || (subject === "token" && command === undefined)) {
    return usage;
  }
  if (subject !== "token")
    throw new UsageError(`Unknown command "${subject}". See npx todoke --help`);
  if (stage === undefined)
    throw new UsageError("The stage is missing. Add it, for example: --stage production");
  if (command === "list") {
    const rows = readTokens(stage).map(({ id, role, name, expiresAt = "never expires" }) =>
      [id.padEnd(10), role.padEnd(10), expiresAt.padEnd(26), name].join(""),
    );
    return `${rows.join("\n") || "This stage has no tokens. Add one with: todoke token create"}\n`;
  }
  if (command === "remove") {
    if (id === undefined)
      throw new UsageError("The id is missing. Find it with: todoke token list");
    const tokens = readTokens(stage);
    const left = tokens.filter((token) => token.id !== id);
    if (left.length === tokens.length) throw new UsageError(`There is no token "${id}"`);
    return storeTokens(stage, left);
  }
  if (command !== "create") throw new UsageError("todoke token takes create, list or remove ID");
  const role = Role.safeParse(values.role).data;
  if (role === undefined) throw new UsageError(`--role takes one of ${roles.join(", ")}`);
  const days = Number(values["expires-in-days"] ?? Number.POSITIVE_INFINITY);
  if (!(days > 0)) throw new UsageError("--expires-in-days takes a number of days, above 0");
  const expiresAt = Number.isFinite(days) ? Date.now() + days * 86_400_000 : undefined;
  const { token, hashed } = createToken({ name, role, expiresAt });
  const rest = storeTokens(stage, [...readTokens(stage), hashed]);
  return `Give this token to ${name}. It is not stored and cannot be shown again:\n\n  ${token}\n\n${rest}`;
}

const [command, ...args] = process.argv.slice(2);
try {
  if (command === "start") await start(args);
  else if (command === "recover") {
    const { recover } = await import("./recover/command.ts");
    process.exitCode = await recover(args);
  } else if (command === "sql" && args.length === 0) process.stdout.write(receiptsTable);
  else if (command === "sql" && args[0] !== "--help")
    throw new UsageError("todoke sql takes no arguments");
  else if (command === "--version" || command === "-v") process.stdout.write(`${version}\n`);
  else process.stdout.write(manageTokens(process.argv.slice(2)));
} catch (error) {
  // The messages of SST and of `parseArgs` are meant for users.
  const { stderr, message } = Object(error);
  process.stderr.write(`${String(stderr || message).trim()}\n`);
  process.exitCode = 2;
}
