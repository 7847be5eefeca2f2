import { parseArgs } from "node:util";
import { createToken, type HashedToken, parseTokens } from "@todoke/api/access";
import { DAY_MILLISECONDS } from "@todoke/core/base/durations";
import { asObject } from "@todoke/core/base/object";
import { UsageError } from "@todoke/local/base/usage-error";
import { Role, roles } from "@todoke/operations/contract";
import { runSst } from "./sst-cli.ts";

const usage = `Manage the tokens for a stage's dashboard and API. The stage stores only their hashes.
Run it in the app's folder, with your AWS credentials. A change takes effect after the next deploy.

  todoke token create --stage production --role operator --name hanako --expires-in-days 90
  todoke token list --stage production
  todoke token remove ID --stage production

  --role R             viewer (sees no payload), operator (also sees payload, and acts) or admin (also discards)
  --name N             the user's name in the activity log (default: the role)
  --expires-in-days N  when the token expires (default: never)
`;

function readTokens(stage: string): readonly HashedToken[] {
  try {
    // SST lists the fallback secrets first, then the stage's own.
    const lines = runSst(["secret", "list", "--stage", stage]).split("\n");
    const secret = lines.findLast((line) => line.startsWith(SECRET));
    return secret === undefined ? [] : parseTokens(secret.slice(SECRET.length));
  } catch (error) {
    if (String(asObject(error).stderr).includes("No secrets found")) return [];
    throw error;
  }
}
const SECRET = "OpsTokens=";

/** @returns a reminder to deploy, because a function reads its secrets as of its last deploy */
function storeTokens(stage: string, tokens: readonly HashedToken[]): string {
  // Passed on standard input, because other users of this machine can read arguments.
  runSst(["secret", "set", "OpsTokens", "--stage", stage], JSON.stringify(tokens));
  return `Takes effect after the next deploy of the stage ${stage}, with sst dev or sst deploy.\n`;
}

/**
 * @param args all arguments of `todoke`, because flags may stand before the word `token`
 * @returns the text to print; undefined if the user needs the help of `todoke` itself
 */
export function manageTokens(args: readonly string[]): string | undefined {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      stage: { type: "string" },
      role: { type: "string" },
      name: { type: "string" },
      "expires-in-days": { type: "string" },
      help: { type: "boolean", short: "h" },
    },
  });
  const { stage, name = values.role ?? "" } = values;
  const [subject, command, id] = positionals;
  if (subject === undefined || (subject !== "token" && values.help)) return undefined;
  if (subject !== "token")
    throw new UsageError(`Unknown command "${subject}". See npx todoke --help`);
  if (values.help || command === undefined) return usage;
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
    const remaining = tokens.filter((token) => token.id !== id);
    if (remaining.length === tokens.length) throw new UsageError(`There is no token "${id}"`);
    return storeTokens(stage, remaining);
  }
  if (command !== "create") throw new UsageError("todoke token takes create, list or remove ID");
  const role = Role.safeParse(values.role).data;
  if (role === undefined) throw new UsageError(`--role takes one of ${roles.join(", ")}`);
  const days = Number(values["expires-in-days"] ?? Number.POSITIVE_INFINITY);
  if (!(days > 0)) throw new UsageError("--expires-in-days takes a number of days, above 0");
  const expiresAt = Number.isFinite(days) ? Date.now() + days * DAY_MILLISECONDS : undefined;
  const { token, hashed } = createToken({ name, role, expiresAt });
  const reminder = storeTokens(stage, [...readTokens(stage), hashed]);
  return `Give this token to ${name}. It is not stored and cannot be shown again:\n\n  ${token}\n\n${reminder}`;
}
