import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { clientConfig } from "../../src/base/clients.ts";
import { NoEngineError, resolveDynamoDb } from "../../src/engines/dynamodb.ts";
import { NoDynamoDbLocalError, obtainDynamoDbLocal } from "../../src/engines/dynamodb-local.ts";
import { isCi } from "../ci.ts";

export const cacheDirectory = join(import.meta.dirname, "../../../../.todoke/engines");

/** Both engines, for suites that must pass on each. A missing engine is skipped, except in CI. */
export const enginesUnderTest = () =>
  // The quick tests download nothing.
  Promise.all([
    lookFor("dynoxide"),
    ...(process.env.TODOKE_TEST_QUICK ? [] : [lookFor("dynamodb-local")]),
  ]);

/** `title` is the name of the suite, with the reason if it is skipped. */
const lookFor = async (engine: "dynoxide" | "dynamodb-local") => {
  try {
    if (engine === "dynamodb-local") await obtainDynamoDbLocal(cacheDirectory);
    const plan = await resolveDynamoDb({ engine, cacheDirectory });
    return { engine, plan, title: engine, isSkipped: false };
  } catch (error) {
    if (!(error instanceof NoDynamoDbLocalError || error instanceof NoEngineError)) throw error;
    const title = `${engine} (skipped: ${error.message.split("\n")[0]})`;
    return { engine, plan: undefined, title, isSkipped: !isCi() };
  }
};

/** In CI, a missing engine fails here. */
export const planOf = ({ plan, title }: Awaited<ReturnType<typeof lookFor>>) => {
  if (plan === undefined) throw new Error(title);
  return plan;
};

export const clientFor = (endpoint: string) => new DynamoDBClient(clientConfig(endpoint));

/** A folder of its own for each test file; `remove` it at the end. */
export const scratchDirectory = async () => {
  const path = await mkdtemp(join(tmpdir(), "todoke-"));
  return { path, remove: () => rm(path, { recursive: true, force: true }) };
};
