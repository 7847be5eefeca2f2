import {
  BatchExecuteStatementCommand,
  BatchGetItemCommand,
  BatchWriteItemCommand,
  DescribeTableCommand,
  GetItemCommand,
  QueryCommand,
  ScanCommand,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { PublishBatchCommand } from "@aws-sdk/client-sns";
import { ChangeMessageVisibilityBatchCommand, SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { type Call, NORMAL, NOT_ARRIVED, type Response } from "./state.ts";
import type { Scenario, Turn } from "./turns.ts";
import type { World } from "./world.ts";

/** One thing that may happen next. */
export interface Option {
  /** Its relative probability in a random history. */
  readonly weight: number;
  run(): Promise<void> | void;
}

/** How long outside transactions can hold a shared row. */
const CONTENTION_MILLISECONDS = 3_000;

/**
 * Lists what can happen next in a history. The first option is the normal one: the current process
 * continues, and after its end the scenario's next turn starts. Every other option is a "surprise":
 * another process goes first, a turn starts early, an index lags, transactions conflict, a call
 * fails or a process dies.
 */
export class Scheduler {
  readonly #world: World;
  readonly #turns: Scenario["turns"];
  /** How many more crashes and faults this history may have. */
  readonly #left: { crashes: number; faults: number };
  /** The index of the scenario's next turn. */
  #turn = 0;
  /** The process that was started or answered last. */
  #current: Call["process"] | undefined;

  constructor(world: World, { turns, crashes = 2, faults = 3 }: Scenario) {
    this.#world = world;
    this.#turns = turns;
    this.#left = { crashes, faults };
  }

  /** @returns none when the history is over */
  options(): readonly Option[] {
    const running = this.#world.running();
    const current = running.find((process) => process === this.#current) ?? running[0];
    const others = running.filter((process) => process !== current);
    const calls = [...(current?.calls ?? []), ...others.flatMap((process) => process.calls)];
    const next = this.#turns[this.#turn];
    return [
      ...calls.map((call) => this.#answer(call, NORMAL, 60 / calls.length)),
      ...(next ? [{ weight: 15, run: () => this.#begin(next) }] : []),
      ...calls.flatMap((call) => this.#surprises(call, 1 / calls.length)),
    ];
  }

  async #begin(turn: Turn): Promise<void> {
    this.#turn += 1;
    const newProcessIndex = this.#world.processes.length;
    await turn(this.#world);
    // The new process runs first. Otherwise an early start would change nothing.
    this.#current = this.#world.processes[newProcessIndex] ?? this.#current;
  }

  #answer(call: Call, response: Response, weight: number): Option {
    return {
      weight,
      run: () => {
        if (response.kind === "lost" || response.kind === "partial") this.#left.faults -= 1;
        this.#current = call.process;
        return this.#world.answer(call, response);
      },
    };
  }

  /** @param share this call's part of all waiting calls, from 0 to 1. It scales the weights. */
  #surprises(call: Call, share: number): Option[] {
    const { store, now } = this.#world;
    // The first lag is 0: the normal answer.
    const lags = call.service === "dynamodb" ? store.distinctLags(call.command, now).slice(1) : [];
    const stale = lags.map((lag): Response => ({ kind: "stale", lag }));
    const staleOrConflicting = [...stale, ...this.#conflicts(call)];
    const options = staleOrConflicting.map((response) =>
      this.#answer(call, response, (30 * share) / staleOrConflicting.length),
    );
    const faults = this.#left.faults > 0 ? listFaults(call) : [];
    options.push(...faults.map((fault) => this.#answer(call, fault, (20 * share) / faults.length)));
    if (this.#left.crashes > 0 && call.service !== "sleep") {
      const crash = (arrives: boolean): Option => ({
        weight: 3 * share,
        run: () => {
          this.#left.crashes -= 1;
          this.#world.crash(call, arrives);
        },
      });
      // All crashes between two writes look the same to other processes. So it is enough to crash
      // before a process's first answer, and right after each write.
      if (call.process.answered === 0) options.push(crash(false));
      if (isWrite(call)) options.push(crash(true));
    }
    return options;
  }

  /** Conflicts with the transactions of other processes, and with outside ones on shared rows. */
  #conflicts({ command, process }: Call): readonly Response[] {
    const { store } = this.#world;
    const ownTargets = store.targetsOf(command);
    const targetsOfOthers = new Set(
      this.#world
        .running()
        .filter((other) => other !== process)
        .flatMap(({ calls }) => calls.flatMap((call) => store.targetsOf(call.command))),
    );
    const findConflicts = (held: ReadonlySet<string>, milliseconds: number): Response[] => {
      const positions = ownTargets.flatMap((target, index) => (held.has(target) ? index : []));
      return positions.length > 0 ? [{ kind: "conflict", positions, milliseconds }] : [];
    };
    return [
      ...findConflicts(targetsOfOthers, 0),
      ...findConflicts(SHARED, CONTENTION_MILLISECONDS),
    ];
  }
}

/** Business rows that many events change. As in `targetsOf`, each is a table's name and a key. */
const SHARED = new Set(["Things counter", "Things named"]);

const READS = [
  GetItemCommand,
  BatchGetItemCommand,
  QueryCommand,
  ScanCommand,
  DescribeTableCommand,
];

const isWrite = ({ service, command }: Call): boolean =>
  service !== "acknowledge" && !READS.some((Read) => command instanceof Read);

/** The ways in which a call can fail. */
function listFaults(call: Call): readonly Response[] {
  if (call.service === "sleep") return [];
  if (call.service === "acknowledge") return [NOT_ARRIVED];
  const [entries = [], ...codes] = listEntryFaults(call);
  const partial = codes.flatMap((code) =>
    entries.map((_, position): Response => ({ kind: "partial", position, code })),
  );
  return [NOT_ARRIVED, { kind: "lost", arrives: true }, ...partial];
}

/** The entries of a call, and the error codes that a single entry can get. */
function listEntryFaults({
  command,
  service,
}: Call): readonly [readonly unknown[] | undefined, ...string[]] {
  // A deadlock, a shutdown of the server, and a column that is not migrated yet.
  if (service === "postgres") return [[command], "40P01", "57P01", "42703"];
  if (command instanceof TransactWriteItemsCommand)
    return [command.input.TransactItems, "ThrottlingError"];
  if (command instanceof BatchExecuteStatementCommand)
    return [command.input.Statements, "ThrottlingError"];
  if (command instanceof BatchGetItemCommand)
    return [Object.values(command.input.RequestItems ?? {})[0]?.Keys, "Unprocessed"];
  if (command instanceof BatchWriteItemCommand)
    return [Object.values(command.input.RequestItems ?? {})[0], "Unprocessed"];
  if (command instanceof PublishBatchCommand)
    return [command.input.PublishBatchRequestEntries, "InternalError", "InvalidParameter"];
  if (
    command instanceof SendMessageBatchCommand ||
    command instanceof ChangeMessageVisibilityBatchCommand
  )
    return [command.input.Entries, "InternalError"];
  return [[]];
}
