// src/timers.ts
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { Entity } from "electrodb";
import { Resource } from "sst";
import type { EventType } from "todoke";
import { send } from "todoke/send";
import * as z from "zod";

const text = { type: "string", required: true } as const;

const Timer = new Entity({
  model: { service: "timers", entity: "timer", version: "1" },
  attributes: { at: text, id: text, type: text, json: text },
  indexes: { byTime: { pk: { field: "pk", composite: [] }, sk: { field: "sk", composite: ["at", "id"], casing: "none" } } },
}, { client: new DynamoDBClient(), table: Resource.Timers.name });

/** Return it from `write`, or pass it to `once`. The event's id must come from its payload alone. */
export function timer<Payload>(at: Date, { type }: EventType<string, unknown, Payload>, payload: NoInfer<Payload>) {
  return Timer.put({ at: at.toISOString(), id: crypto.randomUUID(), type, json: JSON.stringify(payload) });
}

// "~" sorts after every id, so the timers of this very millisecond are due too.
const readDue = (now: Date, cursor: string | null) =>
  Timer.query.byTime({}).lte({ at: now.toISOString(), id: "~" }).go({ cursor, consistent: true });

export async function sendDueTimers(now: Date) {
  let failed = 0;
  let cursor: string | null = null;
  do {
    const page = await readDue(now, cursor);
    for (const { at, id, type, json } of page.data) {
      try {
        // The consumer validates the payload, and takes the event's id from it.
        await send({ type, schema: z.unknown(), eventId: () => id }, [JSON.parse(json)]);
        await Timer.delete({ at, id }).go();
      } catch (error) {
        console.error(`The timer ${id} for ${at} has failed`, error);
        failed += 1;
      }
    }
    cursor = page.cursor;
  } while (cursor);
  if (failed > 0) throw new Error(`Failed timers: ${failed}`);
}

export const handler = () => sendDueTimers(new Date());
