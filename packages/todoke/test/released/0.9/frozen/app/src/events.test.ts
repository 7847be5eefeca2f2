import assert from "node:assert/strict";
import { tryConsumer, tryEvent } from "todoke/test";
import { holdExpired, holdPlaced } from "./events.ts";

const options = { tables: { Rows: { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } } } } as const;
const at = "2050-04-01T09:00:00+09:00";
const hold = { eventId: "placed", id: "H-1", times: [at] };

const { timers } = await tryEvent(holdPlaced, hold, options);
assert.partialDeepStrictEqual(timers, [{ at: new Date(at), eventType: "hold.expired", payload: { id: "H-1", at } }]);

// A timer is also a message.
const placed = { body: { type: "hold.placed", data: hold } };
const { rows } = await tryConsumer({ events: [holdPlaced, holdExpired] }, [placed, ...timers], options);
assert.deepEqual(rows.map(({ pk }) => pk).toSorted(), ["expired#H-1", "placed#H-1"]);
