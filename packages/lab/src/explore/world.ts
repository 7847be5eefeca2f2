import { setImmediate } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import { DEFAULT_RETRY_POLICY } from "@todoke/core/retrying/policy";
import type { Database } from "@todoke/postgres/database";
import type { Decorators, Ports } from "../wiring.ts";
import { describeAnswer, describeCall } from "./describe.ts";
import { checkAudit } from "./judge/audit.ts";
import { checkProducerStatement } from "./judge/commits.ts";
import { checkDeadLetters } from "./judge/dead-letters.ts";
import { checkEffects, checkSqlCommit } from "./judge/effects.ts";
import { checkInboxRows } from "./judge/inbox.ts";
import { Judge } from "./judge/judge.ts";
import { checkDeletion } from "./judge/messages.ts";
import { acceptEmail, checkSubscriberReceipts, sellLabel } from "./judge/subscriber.ts";
import { checkTimerWrites } from "./judge/timers.ts";
import { callSns, callSqs } from "./messaging.ts";
import {
  createSimulatedAppDatabase,
  createSimulatedDatabase,
  createSqlError,
  PRODUCER_SECONDS,
  Statement,
} from "./postgres.ts";
import { createSeededRandom, hashToSeed } from "./random.ts";
import {
  type Call,
  type InitialState,
  NORMAL,
  NOT_ARRIVED,
  type Process,
  type ProcessKind,
  type ProcessOptions,
  type Response,
  type Service,
  State,
} from "./state.ts";

const NO_ANSWER = Object.assign(new Error("no answer"), { name: "TimeoutError" });
const TIMEOUT_SECONDS: Readonly<Record<ProcessKind, number>> = {
  producer: PRODUCER_SECONDS,
  consumer: limits.consumerTimeoutSeconds,
  subscriber: limits.consumerTimeoutSeconds,
  sweeper: limits.sweeperTimeoutSeconds,
  import: limits.sweeperTimeoutSeconds,
  migration: limits.sweeperTimeoutSeconds,
  timers: limits.sweeperTimeoutSeconds,
  // Shorter than deployed, because a job polls for results until its time is up.
  operator: 7,
  jobs: 12,
};
/** A call with a shorter timeout always times out. */
const SHORTEST_CALL_MILLISECONDS = 5;
/** A history with more steps counts as an endless loop. */
const MAX_STEPS = 5_000;
const CHECKS_OF_WRITES = [
  checkAudit,
  checkEffects,
  checkInboxRows,
  checkDeadLetters,
  checkSubscriberReceipts,
  checkTimerWrites,
];

/**
 * The explorer's simulation. It runs processes against the simulated services, one call at a time,
 * in simulated time. The judge checks each write against the guarantees.
 *
 * 1. `start` runs a process until it waits for a call.
 * 2. The scheduler chooses a waiting call and its response, and calls `answer` or `crash`.
 * 3. The process runs on until its next call, or its end.
 *
 * state.ts has the services' data, and explains `Process`, `Call` and `Response`.
 */
export class World extends State {
  readonly judge = new Judge(this);
  readonly processes: Process[] = [];
  /** The planted bug. It is empty when Todoke itself is tested. */
  readonly bug: Decorators;
  /** Services that do not answer. */
  readonly down = new Set<Service>();
  /** Until when transactions outside the simulation hold a row, by table and key. */
  readonly #contended = new Map<string, number>();
  /** The number of steps so far. */
  step = 0;
  /** One line per step. They are built on demand, because most histories are never printed. */
  readonly lines: (() => string)[] = [];

  constructor(initial: InitialState, bug: Decorators) {
    super(initial);
    this.bug = bug;
  }

  running(): readonly Process[] {
    return this.processes.filter(({ state }) => state === "running");
  }

  /** Adds a step to the history. */
  log(actor: string, describe: () => string): void {
    this.step += 1;
    if (this.step > MAX_STEPS)
      this.judge.violate("isolation", `work continues after ${MAX_STEPS} steps`);
    this.lines.push(() => `${actor.padEnd(14)}${describe()}`);
  }

  /** Starts a process. It runs until its first calls, and waits there for the scheduler. */
  async start(
    kind: ProcessKind,
    description: string,
    options: ProcessOptions,
    body: (ports: Ports, database: Database, process: Process) => Promise<unknown>,
  ): Promise<void> {
    const process: Process = {
      ...options,
      name: `${kind}-${1 + this.processes.filter((other) => other.kind === kind).length}`,
      kind,
      deadline: this.now + TIMEOUT_SECONDS[kind] * 1_000,
      calls: [],
      startedAt: this.step,
      endedAt: Number.POSITIVE_INFINITY,
      state: "running",
      isCrashing: false,
      answered: 0,
      lastFaultAt: 0,
      hadStorageFault: false,
      wasShortOfTime: false,
    };
    this.processes.push(process);
    this.log(process.name, () =>
      [description, ...Object.entries(options).map((option) => option.join(" "))].join(", "),
    );
    const database = createSimulatedDatabase(
      (...request) => this.call(process, "postgres", ...request),
      () => this.now,
    );
    body(this.#portsOf(process), database, process).then(
      () => this.#end(process),
      (error: unknown) => this.#end(process, error),
    );
    await this.#settle(process);
  }

  /** Makes a call for a process. The promise waits until the scheduler answers it. */
  call(
    process: Process,
    service: Service,
    command: unknown,
    timeoutMilliseconds: number = limits.callTimeoutMilliseconds,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      // `#settle` kills a crashing process.
      if (process.state !== "running" || process.isCrashing) return;
      const until = this.now + timeoutMilliseconds;
      process.calls.push({ process, service, command, until, resolve, reject, isUnderWay: false });
    });
  }

  /** Answers all calls without faults, until every process has ended. */
  async finish(): Promise<void> {
    while (!this.judge.violation) {
      const call = this.running()[0]?.calls[0];
      if (call === undefined) return;
      await this.answer(call, NORMAL);
    }
  }

  /** Executes a call, and lets its process run until its next call. */
  async answer(call: Call, response: Response): Promise<void> {
    const { process, service, command } = call;
    call.isUnderWay = true;
    const timesOut = call.until - this.now < SHORTEST_CALL_MILLISECONDS && service !== "sleep";
    const actualResponse = timesOut || this.down.has(service) ? NOT_ARRIVED : response;
    const answer = this.#respond(call, actualResponse);
    // A sleep takes its time. So does a call whose answer is lost: the process waits until its
    // timeout.
    if (service === "sleep" || (actualResponse.kind === "lost" && actualResponse.arrives))
      await this.#passTo(call.until);
    this.log(
      process.name,
      () => `${describeCall(service, command)} → ${describeAnswer(answer, actualResponse)}`,
    );
    if (process.state !== "running") return;
    process.calls.splice(process.calls.indexOf(call), 1);
    process.answered += 1;
    if (actualResponse.kind === "lost" || actualResponse.kind === "partial") {
      process.lastFaultAt = process.answered;
      if (service === "dynamodb") process.hadStorageFault = true;
    }
    if (answer instanceof Error) call.reject(answer);
    else {
      // If SNS has accepted notifications in this call, the process now learns that.
      for (const notification of this.notifications) {
        if (notification.by === process && notification.call === process.answered)
          notification.isAnswered = true;
      }
      call.resolve(answer);
    }
    await this.#settle(process);
  }

  /** Kills a process during a call. If the call `arrives`, the service executes it. */
  crash(call: Call, arrives: boolean): void {
    const { process, service, command } = call;
    if (arrives) this.#respond(call, NORMAL);
    this.#kill(process, () =>
      arrives
        ? `${describeCall(service, command)} → done, but it crashes before the answer`
        : `crashes before it ${describeCall(service, command)}`,
    );
  }

  /** Advances the clock. Calls that are not answered meanwhile time out. */
  async pass(seconds: number, why: string): Promise<void> {
    this.log("time", () => `${seconds} s pass: ${why}`);
    await this.#passTo(this.now + seconds * 1_000);
  }

  async #passTo(time: number): Promise<void> {
    for (;;) {
      const calls = this.running().flatMap((process) => process.calls);
      const waiting = calls.filter(({ isUnderWay }) => !isUnderWay);
      const [next] = waiting.toSorted((a, b) => a.until - b.until);
      if (next === undefined || next.until > time) break;
      this.now = Math.max(this.now, next.until);
      await this.answer(next, next.service === "sleep" ? NORMAL : NOT_ARRIVED);
    }
    this.now = Math.max(this.now, time);
    for (const process of this.running()) {
      const timeLeft = process.deadline - this.now;
      // Lambda deletes messages after the handler has returned, outside its timeout.
      const isInHandler = process.calls.some(({ service }) => service !== "acknowledge");
      if (timeLeft <= 0 && isInHandler) {
        this.#kill(process, () => "is killed by its timeout");
        // Not all calls of the API and its jobs have a deadline. The next run continues a job.
        if (process.kind !== "operator" && process.kind !== "jobs")
          this.judge.violate("isolation", `${process.name} ran out of time`);
      }
      // Todoke's own reserves, plus a second for work that it has started.
      process.wasShortOfTime ||=
        timeLeft < limits.publishReserveMilliseconds + limits.stopStartingMilliseconds + 1_000;
    }
  }

  /** Deletes the rows of both inboxes whose TTL has passed. */
  deleteExpired(): void {
    for (const table of ["ProcessedEvents", "SubscriberInbox"]) {
      for (const [key, { ttl }] of this.store.rows(table)) {
        if (ttl === undefined || Number(ttl.N) * 1_000 >= this.now) continue;
        this.store.set(table, key, undefined, this.now);
        this.log("ttl", () => `deletes ${table} ${key}`);
      }
    }
  }

  #portsOf(process: Process): Ports {
    // Todoke uses only `send` of a client. `prepareSimulation` explains the signal.
    const createClient = <Client>(service: Service) =>
      ({
        send: (
          command: unknown,
          options?: { readonly abortSignal?: { readonly milliseconds: number } },
        ) => this.call(process, service, command, options?.abortSignal?.milliseconds),
      }) as Client;
    return {
      dynamodb: createClient("dynamodb"),
      sns: createClient("sns"),
      sqs: createClient("sqs"),
      clock: () => this.now + (process.skewMilliseconds ?? 0),
      timeLeft: () => process.deadline - this.now,
      sleep: async (milliseconds) => {
        await this.call(process, "sleep", Math.round(milliseconds), Math.round(milliseconds));
      },
      // One generator per process, so that its numbers do not depend on the interleaving.
      random: createSeededRandom(hashToSeed(process.name)),
      topicArn: `arn:aws:sns:ap-northeast-1:000000000000:topic${this.queue.fifo ? ".fifo" : ""}`,
      retryPolicy: { ...DEFAULT_RETRY_POLICY, isQuick: true },
      queues: { events: this.queue.url, deadLetters: this.deadLetterQueue.url },
      database: createSimulatedAppDatabase(
        (...request) => this.call(process, "postgres", ...request),
        () => this.now,
      ),
    };
  }

  /** Waits until a process has ended or waits for a call. All promises settle before the next tick. */
  async #settle(process: Process): Promise<void> {
    await new Promise<void>((resolve) => globalThis.process.nextTick(resolve));
    const limit = performance.now() + 30_000;
    // The only real wait is for a dynamic import.
    while (process.state === "running" && !process.isCrashing && process.calls.length === 0) {
      if (performance.now() > limit)
        throw new Error(`${process.name} waits for something that is not simulated`);
      await setImmediate();
    }
    if (process.isCrashing && process.state === "running")
      this.#kill(process, () => "crashes on a message");
  }

  #end(process: Process, error?: unknown): void {
    if (process.state !== "running" || process.isCrashing) return;
    process.state = "ended";
    process.endedAt = this.step;
    this.log(process.name, () => (error === undefined ? "ends" : `throws ${String(error)}`));
    // The sweeper throws after a fault, so that its alarm fires.
    if (error === undefined || (process.kind === "sweeper" && process.lastFaultAt > 0)) return;
    this.judge.violate("isolation", `${process.name} throws ${String(error)}`);
  }

  /** Kills a process. Its calls are never answered, so its code never continues. */
  #kill(process: Process, describe: () => string): void {
    process.state = "killed";
    process.endedAt = this.step;
    process.lastFaultAt = Number.POSITIVE_INFINITY;
    process.hadStorageFault ||= !process.isCrashing;
    process.calls.length = 0;
    this.log(process.name, describe);
  }

  /** @returns what the SDK would answer, or the `Error` that it would throw */
  #respond(call: Call, response: Response): unknown {
    if (response.kind === "lost" && !response.arrives) return NO_ANSWER;
    try {
      const answer = this.#execute(call, response);
      return response.kind === "lost" ? NO_ANSWER : answer;
    } catch (error) {
      // These errors are bugs of the simulation, not answers of a service.
      if (error instanceof SyntaxError || error instanceof TypeError) throw error;
      if (!(error instanceof Error)) throw error;
      return response.kind === "lost" ? NO_ANSWER : error;
    }
  }

  #execute({ service, command, process }: Call, response: Response): unknown {
    switch (service) {
      case "sleep":
        return undefined;
      case "acknowledge":
        for (const message of this.queue.queued()) {
          if (!Array.isArray(command) || !command.includes(message.id)) continue;
          message.state = "deleted";
          checkDeletion(this.judge, message);
        }
        return undefined;
      case "sns":
        return callSns(this.judge, command, process, response);
      case "sqs":
        return callSqs(this.judge, command, process, response);
      case "shop":
        return sellLabel(this.judge, String(command), process, response.kind !== "lost");
      case "mail":
        return acceptEmail(this.judge, String(command));
      case "postgres":
        if (!(command instanceof Statement)) throw new TypeError("Postgres needs a statement");
        if (response.kind === "partial") throw createSqlError(response.code, "injected");
        if (command.sql.verb === "commit") checkSqlCommit(this.judge, command.transaction, process);
        checkProducerStatement(this.judge, command, process);
        return this.postgres.execute(command, this.now);
      case "dynamodb":
        return this.store.execute(command, {
          now: this.now,
          onChange: (changes) => {
            for (const check of CHECKS_OF_WRITES) check(this.judge, changes, process);
          },
          lag: response.kind === "stale" ? response.lag : 0,
          forced: this.#forcedCodes(command, response),
        });
    }
  }

  /**
   * The error codes that DynamoDB must give, by the position of the item in the call. A row stays
   * contended for the conflict's time, so later calls fail on it too.
   */
  #forcedCodes(command: unknown, response: Response): ReadonlyMap<number, string> {
    const forced = new Map<number, string>();
    for (const [index, target] of this.store.targetsOf(command).entries()) {
      const startsConflict = response.kind === "conflict" && response.positions.includes(index);
      if (startsConflict && response.milliseconds > 0)
        this.#contended.set(target, this.now + response.milliseconds);
      if (startsConflict || (this.#contended.get(target) ?? 0) > this.now)
        forced.set(index, "TransactionConflict");
    }
    if (response.kind === "partial") forced.set(response.position, response.code);
    return forced;
  }
}

/** Changes global state. Call it only in a thread or a process that runs nothing but the explorer. */
export function prepareSimulation(): void {
  // Smaller limits reach the same code with shorter histories.
  Object.assign(limits, {
    shardCount: 2,
    maxAttempts: 4,
    trackCrashesFromReceive: 2,
    maxCrashes: 3,
  });
  // Todoke only passes this signal to `send`. The world applies the timeout in simulated time.
  AbortSignal.timeout = (milliseconds) => ({ milliseconds }) as unknown as AbortSignal;
}
