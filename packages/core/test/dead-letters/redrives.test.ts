import { trackRedrives } from "@todoke/core/consumer/redrives";
import type { Outcome } from "@todoke/core/consumer/result";
import { type DeadLetterRow, withHistory } from "@todoke/core/dead-letters/row";
import { readMessages, updateDeadLetters } from "@todoke/core/dead-letters/table";
import { withLabel } from "@todoke/core/messages/attributes";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { recordedAt as at, buildMessage, buildOrder, buildProbeBody } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { afterEach, expect, test } from "vitest";

const world = useWorld(startWorld);
afterEach(() => world.rows.clear("TodokeDeadLetters"));

const timeLeft = () => 30_000;
const rows = async () =>
  (await world.rows.all("TodokeDeadLetters")).filter(
    ({ sk }) => sk === "row",
  ) as unknown as DeadLetterRow[];
const change = (to: (row: DeadLetterRow) => DeadLetterRow) =>
  updateDeadLetters(["m"], (row) => row && { after: to(row) }, timeLeft, world.host);

/** Stores the dead letter `m`, for which the job `j` waits. */
async function waitFor(body: string | object) {
  const record = buildMessage(body, { messageId: "m" });
  const cause = { reason: "unknown_type", detail: "", eventId: undefined, eventType: "t" } as const;
  await world.processor.deadLetters.store([{ record, body: record.body, ...cause }], timeLeft);
  await change((row) => ({
    ...row,
    job: { id: "j", action: "redrive", actor: "", at, outcome: "moved" },
  }));
}

function redrive(body: string | object, label = {}) {
  const record = buildMessage(body);
  return {
    ...record,
    ...withLabel(record, { source_message_id: "m", message_id: "m", job_id: "j", ...label }),
  };
}

test("each invalid event of a message has its own dead letter, also after a redrive", async () => {
  await world.process([
    buildMessage([{ type: "a" }, { type: "b" }, buildOrder("valid")], { messageId: "m" }),
  ]);
  const bodies = await readMessages(await rows(), world.host);
  expect([...bodies.values()].map(({ body }) => body).sort()).toEqual([
    '[{"type":"a"}]',
    '[{"type":"b"}]',
  ]);
  for (const [message_id, { body }] of bodies) {
    expect(message_id).toBe(`m.${sha256Hex(body).slice(0, 16)}`);
    await world.process([redrive(body, { message_id, job_id: undefined })]);
  }
  expect(await rows()).toMatchObject(Array(2).fill({ status: "open", revision: 2 }));
  // Both are changed by hand to the same body.
  await world.process([...bodies.keys()].map((message_id) => redrive("?", { message_id })));
  expect(await rows()).toHaveLength(4);
});

test("an element's dead letter keeps SNS's fields, and its stored id", async () => {
  const fields = { Type: "Notification", TopicArn: "arn:shop" };
  const envelope = { ...fields, MessageId: "s-1", Subject: "Sold", Timestamp: at };
  const body = { ...envelope, Message: JSON.stringify([{ type: "a" }, buildOrder("beside")]) };
  const own = { Message: '[{"type":"a"}]' };
  for (const receiveCount of [1, 2]) {
    await world.process([buildMessage(body, { messageId: "m", receiveCount })]);
  }
  const stored = await readMessages(await rows(), world.host);
  expect([...stored].map(([id, one]) => [id, JSON.parse(one.body)])).toEqual([
    [`m.${sha256Hex(JSON.stringify({ ...fields, ...own })).slice(0, 16)}`, { ...envelope, ...own }],
  ]);
});

test("two events that equal the body of their redriven dead letter have a row each", async () => {
  await waitFor([{ type: "a" }]);
  await world.process([redrive([{ type: "a" }, { type: "a" }])]);
  expect(await rows()).toMatchObject(Array(2).fill({ status: "open" }));
});

test.each([
  ["a job sent it after a correction", "corrected", "j", 1],
  ["it was sent by hand", "corrected", undefined, 2],
  ["there was no correction", "redriven", "j", 2],
] as const)("a failed redrive with an unknown body, if %s", async (_, action, job_id, count) => {
  await waitFor("?");
  await change((row) => withHistory(row, { at, action }));
  await world.process([redrive("??", { job_id })]);
  expect(await rows()).toMatchObject(Array(count).fill({ status: "open" }));
});

test.each([
  [["skipped", "sent"], "recorded"],
  [["sent", "dead-lettered"], "split"],
  [["ignored"], "ignored"],
  [["superseded"], "superseded"],
  [["ignored", "superseded"], "already_recorded"],
])("the outcomes %j resolve a dead letter as %s, once", async (kinds, action) => {
  await waitFor("?");
  const [other, record] = [buildMessage("other"), redrive("?")];
  const resultOf = ({ messageId }: typeof other, kind: string) => ({
    messageId,
    receiveCount: 1,
    eventId: "e",
    eventType: "t",
    outcome: { kind } as Outcome,
  });
  const events = [resultOf(other, "sent"), ...kinds.map((kind) => resultOf(record, kind))];
  const result = { events, failedMessageIds: [] };
  for (const _ of [1, 2]) {
    expect(await trackRedrives([other, record], timeLeft, world.host, async () => result)).toBe(
      result,
    );
  }
  const [row] = await rows();
  expect(row).toMatchObject({
    status: "resolved",
    job: { outcome: action },
    history: [{}, { action, at, job_id: "j" }],
  });
  expect([row?.event_id, row?.event_id_guessed]).toEqual(
    kinds.length === 1 ? ["e", false] : [undefined, true],
  );
});

test.each(["ProcessedEvents", "TodokeDeadLetters"])(
  "a redrive stays open and is delivered again while %s fails",
  async (table) => {
    await waitFor(buildOrder(table));
    const records = [redrive(buildOrder(table)), buildMessage(buildOrder(`after ${table}`))];
    world.faults.add({
      match: ({ body }) => body.includes(`"TableName":"${table}"`),
      fault: { kind: "refuse" },
    });
    expect((await world.process(records)).failedMessageIds).toEqual(
      records.map((one) => one.messageId),
    );
    expect(await rows()).toMatchObject([{ status: "open" }]);
    world.faults.clear();
    expect((await world.process(records)).failedMessageIds).toEqual([]);
    expect(await rows()).toMatchObject([{ status: "resolved" }]);
  },
);

test("a dead letter is resolved only by its own redrive, with its current body", async () => {
  await waitFor(buildOrder("own"));
  const records = [
    redrive(buildOrder("replaced")),
    redrive(buildOrder("own"), { message_id: "gone" }),
  ];
  expect((await world.process(records)).failedMessageIds).toEqual([]);
  expect(await rows()).toMatchObject([{ status: "open" }]);
  await world.process([...records, redrive(buildOrder("own"))]);
  expect(await rows()).toMatchObject([{ status: "resolved" }]);
});

test.each(["j", "an earlier job"])(
  "a redrive of %s that fails again stays open",
  async (job_id) => {
    await waitFor("?");
    await world.process([redrive("?", { job_id })]);
    expect(await rows()).toMatchObject([{ status: "open" }]);
  },
);

test("a redrive that refers to a stored body gets that body, and no other", async () => {
  await waitFor(buildOrder("stored"));
  const stored_body = sha256Hex(JSON.stringify(buildOrder("stored")));
  const note = "The body is too large for this message. See dead letter m.";
  const labels = [{ stored_body: "other" }, { stored_body, message_id: "gone" }, { stored_body }];
  const { events } = await world.process([
    // An edited note is not replaced.
    redrive("edited", { stored_body }),
    ...labels.map((label) => redrive(note, label)),
  ]);
  expect(events.map(({ outcome }) => outcome.kind)).toEqual([
    "dead-lettered",
    "dead-lettered",
    "dead-lettered",
    "sent",
  ]);
});

test("a refusal counts only for redeliveries of its own message, and an outage is not taken for none", async () => {
  await waitFor("?");
  const events = [buildMessage("?", { messageId: "m" }), redrive("?"), buildMessage("?")].map(
    (record) => ({
      record: { ...record, attributes: { ApproximateReceiveCount: "2" } },
      body: "?",
    }),
  );
  const find = () => world.processor.deadLetters.find(events, timeLeft);
  const refusal = { reason: "unknown_type", detail: "", facts: {} };
  expect(await find()).toEqual([refusal, undefined, undefined]);
  world.faults.add({ fault: { kind: "refuse" } });
  await expect(find()).rejects.toThrow();
});

test("a redrive that has failed again is not applied when it is redelivered", async () => {
  const body = buildProbeBody({ id: "second-try", orderId: "still-taken" });
  await world.rows.putOrder({ order_id: "still-taken" });
  await waitFor(body);
  const record = redrive(body);
  await world.process([record]);
  await world.rows.delete("Orders", { order_id: "still-taken" });
  const { events } = await world.process([
    { ...record, attributes: { ApproximateReceiveCount: "2" } },
  ]);
  expect(events).toMatchObject([{ outcome: { reason: "business_conflict" } }]);
  expect(await rows()).toMatchObject([{ status: "open" }]);
});

test("the redrive of a whole message does not apply an element that has its own dead letter", async () => {
  const body = [
    buildProbeBody({ id: "refused-part", orderId: "blocked" }),
    buildOrder("valid-part"),
  ];
  await world.rows.putOrder({ order_id: "blocked" });
  await world.process([buildMessage(body, { messageId: "m" })]);
  await waitFor(body);
  await world.rows.delete("Orders", { order_id: "blocked" });
  const { events } = await world.process([redrive(body)]);
  expect(events.map(({ outcome }) => outcome.kind)).toEqual(["dead-lettered", "skipped"]);
  expect(await world.rows.order("blocked")).toBeUndefined();
  expect((await rows()).map(({ status }) => status).toSorted()).toEqual(["open", "resolved"]);
});
