// Wraps a handler: it notes what SQS has delivered, and sets the traps of the batch.
import { asObject } from "@todoke/core/base/object";
import type { Context, SQSEvent, SQSRecord } from "aws-lambda";
import type { Trap } from "./faults.ts";
import type { Delivery } from "./note.ts";
import type { Payload } from "./payload.ts";
import { writeNote } from "./tables.ts";

interface Watch {
  readonly reader: string;
  /** @returns undefined for a message that is not the command's, such as a probe of `todoke check` */
  read(record: SQSRecord): { payload: Payload; copy?: Delivery["copy"] } | undefined;
  trapOf(payload: Payload, record: SQSRecord): Promise<Trap | undefined>;
}

type Handler = (event: SQSEvent, context: Context) => unknown;

export const watched =
  (handler: Handler, { reader, read, trapOf }: Watch): Handler =>
  async (event, context) => {
    const own = (event.Records ?? []).flatMap((record) => {
      const found = read(record);
      return found ? { record, ...found } : [];
    });
    if (own.length === 0) return handler(event, context);
    const deliveries = own.map(({ record, payload, copy }) => ({
      eventId: payload.id,
      messageId: record.messageId,
      receives: Number(record.attributes.ApproximateReceiveCount),
      copy,
    }));
    // Not the request id: Lambda may use one for several attempts.
    const pk = `invocation/${crypto.randomUUID()}`;
    const note = { kind: "invocation", reader, deliveries, startedAt: Date.now() } as const;
    await writeNote(pk, note);

    const traps = await Promise.all(own.map(({ payload, record }) => trapOf(payload, record)));
    let answer: unknown;
    try {
      answer = await handler(event, context);
    } finally {
      await Promise.all(traps.map((trap) => trap?.end()));
    }
    const { batchItemFailures } = asObject(answer);
    const failures: unknown[] = Array.isArray(batchItemFailures) ? batchItemFailures : [];
    const failed = failures.map((one) => String(asObject(one).itemIdentifier));
    await writeNote(pk, { ...note, endedAt: Date.now(), failed });
    return answer;
  };
