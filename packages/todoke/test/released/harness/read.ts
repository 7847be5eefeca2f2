// Reads stored data through the API, in the form of `expected.json`.

import { expect } from "vitest";
import type { Fields, Json } from "./frozen.ts";
import type { System } from "./system.ts";

/** @param names separated by spaces */
export const pick = (one: Json, names: string): Fields =>
  Object.fromEntries(
    names.split(" ").flatMap((name) => (one?.[name] === undefined ? [] : [[name, one[name]]])),
  );

/** An event as the API shows it. An expired one has only `receipt`. */
export async function readEvent({ get }: System, event_id: string): Promise<Fields> {
  const { event, receipt, payload } = await get("/events/{event_id}", {
    path: { event_id },
    query: { include: "receipt" },
  });
  if (!event) return { state: "expired", receipt };
  const { body, ...notification } = payload?.notification ?? {};
  return {
    ...pick(event, "event_type recorded_at sent_at sent_by message_id ttl erased_at"),
    state: event.state.replace("stale", "pending"),
    ...(body && !event.erased_at && { notification: { ...notification, body: JSON.parse(body) } }),
  };
}

/** Dead letters and undelivered notifications of every status, by id. */
export async function readLetters({ listAll, get }: System, isWanted = (_letter: Json) => true) {
  const letters: Fields = {};
  for (const kind of ["dead_letter", "undelivered"]) {
    for (const status of ["open", "resolved", "discarded"]) {
      const listed = await listAll("/dead-letters/list", { kind, status });
      for (const { message_id } of listed.filter(isWanted)) {
        const one = await get("/dead-letters/{message_id}", { path: { message_id } });
        letters[message_id] = {
          ...pick(
            one,
            "kind status reason event_id event_type subscriber sent_at failed_at closed_at erased_at",
          ),
          ...(!one.erased_at && pick(one, "detail body attributes")),
          history: one.history.map((entry: Json) => pick(entry, "at action actor reason job_id")),
        };
      }
    }
  }
  return letters;
}

export const readActivity = async ({ listAll }: System) =>
  Object.fromEntries(
    (await listAll("/activity")).map((one: Json) => [
      one.id,
      pick(one, "at action actor reason event_id"),
    ]),
  );

/** Of a job that still runs, only what stays the same. */
export async function readJobs({ listAll, get }: System) {
  const jobs: Fields = {};
  for (const job of await listAll("/jobs")) {
    const { items } = await get("/jobs/{job_id}/results", { path: { job_id: job.id } });
    const results = items.map((one: Json) => pick(one, "event_id message_id outcome detail"));
    jobs[job.id] = {
      ...pick(job, "action actor reason created_at replay"),
      ...(job.state === "done" && { ...pick(job, "state total outcomes"), results }),
    };
  }
  return jobs;
}

/** All that one component's dashboard shows of what is stored. */
export async function readComponent(component: System) {
  const { listAll, get } = component;
  const events: Fields = {};
  for (const { event_id } of await listAll("/events"))
    events[event_id] = await readEvent(component, event_id);
  const letters = await readLetters(component);
  for (const [message_id, letter] of Object.entries(letters))
    Object.assign(
      letter,
      pick(await get("/dead-letters/{message_id}", { path: { message_id } }), "resent"),
    );
  // The subscribers are not paused, so they can make another attempt.
  const retryOf = (one: Json) =>
    pick(
      one,
      `reader message_id reason first_at ${one.reader === "consumer" ? "attempts next_at" : ""}`,
    );
  const { causes, retrying_by } = await get("/overview");
  return {
    events,
    letters,
    jobs: await readJobs(component),
    activity: await readActivity(component),
    retrying: Object.fromEntries(
      (await get("/retrying")).items.map((one: Json) => [one.event_id, retryOf(one)]),
    ),
    warnings: Object.fromEntries(
      causes.flatMap((one: Json) =>
        one.code === "lost_work"
          ? [
              [
                one.reason,
                pick(one, "severity subscriber event_types event_id warning since failed_at"),
              ],
            ]
          : [],
      ),
    ),
    status: { consumer: (await get("/consumer")).state, redriven: retrying_by.redriven ?? 0 },
  };
}

/** Each wanted dead letter is there. Its history may have more entries. */
export function expectLetters(letters: Fields, wanted: Fields): void {
  for (const [id, { history, ...fields }] of Object.entries(wanted)) {
    expect(letters[id], fields.event_id ?? id).toHaveFields(fields);
    expect(letters[id].history, `the history of ${id}`).toHaveItems(history);
  }
}
