import {
  type TransactWriteItem,
  TransactWriteItemsCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { daysToSeconds } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import type { NewRow } from "@todoke/core/inbox/entity";
import { isReceiptKey } from "@todoke/core/inbox/receipt";
import type { Recorder, RecordOutcome, RecordOutcomes } from "@todoke/core/recording/record";
import type { SqlEvent } from "@todoke/core/recording/sql";
import type { Decorators, System } from "./wiring.ts";

// Building blocks for planted bugs, and for the explorer's model of version 0.1.

/** Handles one call to AWS. It can change the input or the answer, or not call `send` at all. */
type Interceptor<Input> = (
  input: Input,
  send: (input: Input) => Promise<object>,
  system: System,
) => Promise<object>;

/** Makes decorators for one command of an SDK client. */
export const intercept =
  <Input>(client: "dynamodb" | "sqs", Command: new (input: Input) => { readonly input: Input }) =>
  (interceptor: Interceptor<Input>): Decorators => ({
    [client]: (
      real: { send(command: unknown, options: unknown): Promise<object> },
      system: () => System,
    ) => ({
      send: (command: unknown, options: unknown) =>
        command instanceof Command
          ? interceptor(command.input, (input) => real.send(new Command(input), options), system())
          : real.send(command, options),
    }),
  });

export const onTransaction = intercept("dynamodb", TransactWriteItemsCommand);

/** Replaces each item of each transaction. An empty array removes the item. */
export const mapItems = (
  change: (item: TransactWriteItem, system: System) => TransactWriteItem | [],
): Decorators =>
  onTransaction(({ TransactItems = [] }, send, system) =>
    send({ TransactItems: TransactItems.flatMap((item) => change(item, system)) }),
  );

const isReceipt = ({ Put }: TransactWriteItem): boolean =>
  isReceiptKey(Put?.Item?.event_id?.S ?? "");

/** The value of a TTL attribute. */
export const inDays = (days: number, { clock }: System) => ({
  N: String(Math.floor(clock() / 1_000) + daysToSeconds(days)),
});

/** Records changed events, and returns their outcomes under the original events. */
async function recordChanged(
  recorder: Recorder,
  groups: readonly (readonly SqlEvent[])[],
  timeLeft: TimeLeft,
  change: (event: SqlEvent) => SqlEvent,
): Promise<RecordOutcomes> {
  const changed = groups.map((group) => group.map(change));
  const outcomes = await recorder.record(changed, timeLeft);
  const inOrder = changed.flat().map((event) => outcomes.get(event));
  return new Map(
    groups.flat().flatMap((event, index) => (inOrder[index] ? [[event, inOrder[index]]] : [])),
  );
}

/** Changes each event before it is recorded. */
export const mapEvents = (change: (event: SqlEvent) => SqlEvent): Decorators => ({
  sqlRecorder: (real) => ({
    record: (groups, timeLeft) => recordChanged(real, groups, timeLeft, change),
  }),
});

/** Changes each inbox row before its transaction is planned. */
export const mapNewRows = (change: (row: NewRow) => Partial<NewRow>): Decorators => ({
  recorder: (real) => ({ plan: (row, ...rest) => real.plan({ ...row, ...change(row) }, ...rest) }),
});

/** Changes the outcomes of recording. */
export const mapOutcomes = (change: (outcome: RecordOutcome) => RecordOutcome): Decorators => ({
  sqlRecorder: (real) => ({
    async record(groups, timeLeft) {
      const outcomes = [...(await real.record(groups, timeLeft))];
      return new Map(outcomes.map(([event, outcome]) => [event, change(outcome)]));
    },
  }),
});

export const withoutReceipts = mapEvents(({ receipt: _, ...event }) => ({
  ...event,
  writes: event.writes.filter(({ item }) => !isReceipt(item)),
}));

/** Gives a subscriber's row a TTL of 400 days when the subscriber has handled the notification. */
export const withSubscriberTtl = onTransaction(async (input, send, system) => {
  const answer = await send(input);
  const { TableName, Key } = input.TransactItems?.[0]?.Update ?? {};
  if (TableName !== "SubscriberInbox") return answer;
  return system.dynamodb.send(
    new UpdateItemCommand({
      TableName,
      Key,
      UpdateExpression: "SET #ttl = :ttl",
      ExpressionAttributeNames: { "#ttl": "ttl" },
      ExpressionAttributeValues: { ":ttl": inDays(400, system) },
    }),
  );
});
