import { handler } from "./consumer.ts";
import { firstRecord } from "./first-record.ts";

// Wrappers that apps put around the consumer's handler.

type Handler = typeof handler;
type Batch = Parameters<Handler>[0];

/** Logs the size of each batch as a warning, which tests can listen to. */
const wrap =
  (inspect: (event: Batch) => unknown, pass = (event: Batch) => event): Handler =>
  (event, ...rest) => {
    const line = { service: "wrapper", warning: String(event.Records.length) };
    process.stdout.write(`${JSON.stringify(line)}\n`);
    inspect(event);
    return handler(pass(event), ...rest);
  };

/** Throws for an empty batch. */
const parseFirstBody = (event: Batch) => JSON.parse(firstRecord(event).body);

export const readsFirst = wrap(parseFirstBody);
export const passesRecords = wrap(parseFirstBody, ({ Records }) => ({ Records }));
export const needsCity = wrap((event) => parseFirstBody(event).shipTo.city);
export const readsAll = wrap(({ Records }) =>
  Records.map(({ body }) => JSON.parse(body).shipTo.city),
);

export const dropsResult: Handler = async (...args) => void (await readsAll(...args));
export const readsFirstAndDrops: Handler = async (...args) => void (await readsFirst(...args));
/** It is correct, although it answers a probe as `dropsResult` does. */
export const skipsEmpty: Handler = (event, ...rest) =>
  event.Records.length === 0 ? undefined : handler(event, ...rest);
