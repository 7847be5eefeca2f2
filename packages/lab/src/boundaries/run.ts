// Runs one of the crash experiments in `cases.ts` with real worker processes, on SQLite or
// DynamoDB.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { spawnOwn } from "@todoke/local/base/own-process";
import type { Translated } from "../cli.ts";
import type { Point, Strategy, WorkerInput, WorkerOutcome, WorkerReport } from "./worker.ts";

/**
 * The number of receipts (the table `processed`), the sum of the amounts that workers have written
 * (the table `effects`), and the lines written outside the database.
 */
export type Counts = readonly [processed: number, effects: number, outside: number];

/** An experiment and its expected results, which are the same on SQLite and DynamoDB. */
export interface Case {
  /** Its name in the article that the cases come from (see `cases.ts`). */
  readonly name: string;
  readonly title: Translated;
  /** Explains the counts. */
  readonly meaning: Translated;
  readonly strategy: Strategy;
  /** The first worker gets SIGKILL here. */
  readonly killAt?: Point;
  /** The first worker waits here while a second one handles the same input. */
  readonly overlapAt?: Point;
  /** Each worker also writes a line outside the database. */
  readonly writesOutside?: true;
  /** What is committed after each worker has ended. */
  readonly expected: readonly Counts[];
  /** How each worker ends. */
  readonly ends: readonly string[];
}

interface Worker {
  /** Resolves when the worker has paused at this point. @throws Error if it exits first */
  pausedAt(point: Point): Promise<void>;
  resume(): void;
  kill(): void;
  /** `SIGKILL` or the worker's outcome. Rejects with its error output if the worker failed. */
  readonly ended: Promise<string>;
}

export interface CaseRecord {
  readonly name: string;
  readonly counts: readonly Counts[];
  readonly ends: readonly string[];
}

/** A database engine. It creates an empty database for each case. */
export interface Backend {
  create(name: string): Promise<{
    readonly database: WorkerInput["database"];
    /** Reads through a connection that no worker uses. */
    counts(): Promise<readonly [processed: number, effects: number]>;
  }>;
  /** Makes the next transaction conflict. SQLite detects an overlap itself; no local DynamoDB does. */
  conflict(): void;
  stop(): Promise<void>;
}

/** Delivers the input, interrupts the worker as the case says, and delivers the input again. */
export async function playCase(
  experiment: Case,
  backend: Backend,
  folder: string,
): Promise<CaseRecord> {
  const { name, strategy, killAt, overlapAt, writesOutside } = experiment;
  const { database, counts } = await backend.create(name);
  const outside = join(folder, `${name}.outside.txt`);
  const observed: Counts[] = [];
  const ends: string[] = [];
  const begin = (pauseAt?: Point) =>
    startWorker({ strategy, pauseAt, database, outside: writesOutside && outside });
  const countAfter = async (worker: Worker) => {
    ends.push(await worker.ended);
    const lines = existsSync(outside) ? readFileSync(outside, "utf8").split("\n").length - 1 : 0;
    observed.push([...(await counts()), lines]);
  };
  const first = begin(killAt ?? overlapAt);
  if (killAt) {
    await first.pausedAt(killAt);
    first.kill();
  } else if (overlapAt) {
    await first.pausedAt(overlapAt);
    backend.conflict();
    await countAfter(begin());
    first.resume();
  }
  await countAfter(first);
  await countAfter(begin());
  return { name, counts: observed, ends };
}

function startWorker(input: WorkerInput): Worker {
  const script = join(import.meta.dirname, "worker.ts");
  const child = spawnOwn(process.execPath, [script, JSON.stringify(input)], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  let outcome: WorkerOutcome | undefined;
  let stderr = "";
  const paused = Promise.withResolvers<Point>();
  child.stderr?.on("data", (text) => {
    stderr += text;
  });
  child.on("message", (message) => {
    // worker.ts sends nothing else.
    const report = message as WorkerReport;
    if (report.kind === "ended") outcome = report.outcome;
    else paused.resolve(report.point);
  });
  // Unlike "exit", "close" comes after all output has been read.
  const ended = new Promise<string>((resolve, reject) => {
    child.once("close", (_, signal) => {
      const end = signal ?? outcome;
      if (end === undefined) reject(new Error(`A worker failed: ${stderr}`));
      else resolve(end);
    });
  });
  ended.catch(() => undefined);
  return {
    async pausedAt(point) {
      const reached = await Promise.race([paused.promise, ended]);
      if (reached !== point) throw new Error(`A worker ended before ${point}: ${reached}`);
    },
    resume: () => child.send("resume"),
    kill: () => child.kill("SIGKILL"),
    ended,
  };
}
