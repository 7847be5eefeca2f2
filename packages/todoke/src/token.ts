import { execFileSync } from "node:child_process";
import { parseArgs } from "node:util";
import { Role, roles } from "@todoke/api/contract";
import { createToken, type HashedToken, parseTokens } from "@todoke/api/http/access";
import { UsageError } from "@todoke/local/base/usage-error";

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

/** @returns the text to print; undefined if the user needs the help text */
export function manageTokens(args: readonly string[]): string | undefined {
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
    return undefined;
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
