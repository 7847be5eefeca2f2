import {
  type TransactWriteItem,
  TransactWriteItemsCommand,
  type Update,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { daysToSeconds } from "@todoke/core/base/limits";
import type { NewRow } from "@todoke/core/inbox/entity";
import { isReceiptKey } from "@todoke/core/inbox/receipt";
import type { SlotOutcome } from "@todoke/core/recording/order";
import type { PreparedEvent } from "@todoke/core/recording/prepared-event";
import type { Recorder } from "@todoke/core/recording/record";
import type { Decorators, System } from "./wiring.ts";

// Building blocks for decorators. The planted bugs use them, and so does the explorer's model of a
// process that writes no receipts.

/** Handles one call to AWS. It can change the input or the response, or not call `send` at all. */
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
export const onUpdate = intercept("dynamodb", UpdateItemCommand);

/** Replaces each item of each transaction. An empty array removes the item. */
export const mapItems = (
  change: (item: TransactWriteItem, system: System) => TransactWriteItem | [],
): Decorators =>
  onTransaction(({ TransactItems = [] }, send, system) =>
    send({ TransactItems: TransactItems.flatMap((item) => change(item, system)) }),
  );

type Expressions = Partial<Omit<Update, "TableName" | "Key">>;

/** Changes each update of the subscriber's inbox, whether it is sent alone or in a transaction. */
export function mapSubscriberUpdates(
  change: (update: Expressions, system: System) => Expressions,
): Decorators {
  const withChange = <Input extends Expressions & Pick<Update, "TableName">>(
    update: Input,
    system: System,
  ): Input =>
    update.TableName === "SubscriberInbox" ? { ...update, ...change(update, system) } : update;
  const alone = onUpdate((input, send, system) => send(withChange(input, system)));
  const inTransaction = mapItems(({ Update, ...other }, system) =>
    Update ? { Update: withChange(Update, system) } : other,
  );
  return {
    dynamodb: (real, system) =>
      alone.dynamodb?.(
        Object.assign(Object.create(real), inTransaction.dynamodb?.(real, system)),
        system,
      ) ?? {},
  };
}

export const isReceipt = ({ Put }: TransactWriteItem): boolean =>
  isReceiptKey(Put?.Item?.event_id?.S ?? "");

/** The value of a TTL attribute. */
export const toTtlAttribute = (days: number, { clock }: System) => ({
  N: String(Math.floor(clock() / 1_000) + daysToSeconds(days)),
});

/** Changes each event before it is recorded in DynamoDB. */
export const mapEvents = (change: (event: PreparedEvent) => PreparedEvent): Decorators => ({
  recorder: (real) => ({
    record(groups, timeLeft) {
      for (const slot of groups.flat()) slot.prepared = change(slot.prepared);
      return real.record(groups, timeLeft);
    },
  }),
});

/** Changes each inbox row before its transaction is planned. */
export const mapNewRows = (change: (row: NewRow) => Partial<NewRow>): Decorators => ({
  recorder: (real) => ({ plan: (row, ...rest) => real.plan({ ...row, ...change(row) }, ...rest) }),
});

/** Changes the outcomes that DynamoDB and Postgres give. */
export function mapOutcomes(change: (outcome: SlotOutcome) => SlotOutcome): Decorators {
  const withChangedOutcomes =
    (step: Recorder["record"]): Recorder["record"] =>
    async (groups, timeLeft) => {
      await step(groups, timeLeft);
      for (const slot of groups.flat()) slot.outcome &&= change(slot.outcome);
    };
  return {
    recorder: (real) => ({
      record: withChangedOutcomes(real.record),
      commitSql: withChangedOutcomes(real.commitSql),
    }),
  };
}

export const withoutReceipts = mapEvents(({ receipt: _, ...event }) => ({
  ...event,
  writes: event.writes.filter(({ item }) => !isReceipt(item)),
}));

/** Gives a subscriber's row a TTL of 400 days when the subscriber has handled the notification. */
export const withSubscriberTtl = mapSubscriberUpdates((update, system) =>
  update.UpdateExpression?.startsWith("SET done_at")
    ? {
        UpdateExpression: update.UpdateExpression.replace("SET ", "SET #ttl = :ttl, "),
        ExpressionAttributeNames: { "#ttl": "ttl" },
        ExpressionAttributeValues: {
          ...update.ExpressionAttributeValues,
          ":ttl": toTtlAttribute(400, system),
        },
      }
    : {},
);
