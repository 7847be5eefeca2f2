// DynamoDB Local is not open source, so Todoke never downloads it. It starts only a copy that the
// user has put into the folder of engines, and only where dynoxide is missing.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

const MIN_JAVA = 11;

/** The folder that holds `DynamoDBLocal.jar`. Its name is fixed, whatever the version inside. */
export const toDynamoDbLocalFolder = (cache: string): string =>
  join(cache, "dynamodb-local-2.9.30");

/** AWS's own DynamoDB Local, and a Java that runs it. */
export interface DynamoDbLocal {
  readonly java: string;
  /** The folder that holds `DynamoDBLocal.jar`. */
  readonly emulator: string;
}

/** @returns undefined if the folder has no DynamoDB Local, or the machine no Java 11 or later */
export async function findDynamoDbLocal(cache: string): Promise<DynamoDbLocal | undefined> {
  const emulator = toDynamoDbLocalFolder(cache);
  const isThere = existsSync(join(emulator, "DynamoDBLocal.jar"));
  const java = isThere ? await findJava() : undefined;
  return java === undefined ? undefined : { java, emulator };
}

/** Tries `JAVA_HOME`, then PATH. */
async function findJava(): Promise<string | undefined> {
  const home = process.env.JAVA_HOME;
  for (const java of home ? [join(home, "bin", "java"), "java"] : ["java"]) {
    const { stderr } = await run(java, ["-version"]).catch(() => ({ stderr: "" }));
    // "17.0.15" is 17; before Java 9 it was "1.8.0_402", which counts as 1 and is refused.
    if (Number(/version "(\d+)/.exec(stderr)?.[1] ?? 0) >= MIN_JAVA) return java;
  }
  return undefined;
}

/**
 * Runs one shared database for all credentials and regions. DynamoDB Local always listens on every
 * interface. `-cors` stops pages of other sites from reading it.
 *
 * @param directory where the data is kept; without it, in memory
 */
export const buildDynamoDbLocalArgs = (
  { emulator }: DynamoDbLocal,
  port: number,
  directory: string | undefined,
): string[] => [
  // Without the optimising compiler it starts in 3 s instead of 5.
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  `-Djava.library.path=${join(emulator, "DynamoDBLocal_lib")}`,
  ...["-jar", join(emulator, "DynamoDBLocal.jar")],
  ...["-port", String(port)],
  ...["-cors", "http://127.0.0.1"],
  ...(directory === undefined ? ["-inMemory"] : ["-dbPath", directory]),
  "-sharedDb",
];
