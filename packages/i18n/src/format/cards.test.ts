import type { Cause, DeadLetterGroup, Overview } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { words as en } from "../locales/en.ts";
import { words as ja } from "../locales/ja.ts";
import { buildCards } from "./cards.ts";
import { createFormat } from "./format.ts";
import { describeGroupStanding } from "./reasons.ts";

const at = (second: number) => new Date(second * 1_000).toISOString();
const format = createFormat({ t: () => en, language: () => "en", zone: () => "UTC", now: () => 0 });
const none = { count: 0, capped: false };

function cardOf(cause: Omit<Cause, "severity">, change: Partial<Overview> = {}, words = format) {
  const overview: Overview = {
    causes: [{ severity: "warning", since: at(0), ...cause }],
    pipeline: {
      consumer: { state: "stalled" },
      publishing: { state: "idle" },
      recorded_per_minute: 0,
    },
    unanswered: [],
    groups: [],
    is_new: false,
    backlog: { pending: none, stale: none, parked: none },
    sweeper: { state: "on_schedule", missed_runs: 0, interval_seconds: 60, max_attempts: 10 },
    ...change,
  };
  const [card] = buildCards(overview, words);
  return {
    ...card,
    lines: [card?.title, card?.error, card?.effect, card?.errorHint, card?.advice].filter(Boolean),
  };
}

function linesOfGroup(change: Pick<DeadLetterGroup, "reason"> & Partial<DeadLetterGroup>) {
  const times = { first_at: at(0), last_at: at(0), ongoing: true };
  const group = {
    id: "g",
    kind: "dead_letter",
    count: 2,
    latest_message_id: "m",
    ...times,
    ...change,
  } as const;
  const code = group.kind === "undelivered" ? "undelivered" : "dead_letters";
  return cardOf({ code }, { groups: [group] }).lines;
}

test("a card of dead letters says its cause once, and then what to do", () => {
  const action = "Fix the producer, or correct the body.";
  const example = "The body is a number";
  expect(linesOfGroup({ reason: "not_an_object", example })).toEqual([
    "2 messages failed",
    example,
    action,
  ]);
  // A viewer gets no error.
  expect(linesOfGroup({ reason: "not_an_object" })).toEqual([
    "2 messages failed",
    "Not an object.",
    action,
  ]);
  expect(linesOfGroup({ reason: "given_up", example: "No such user" })).toContain(
    "Given up by the app.",
  );
});

test.each([
  [undefined, /purged queue.*use Discard/],
  ["handler_late", /after the first events.*only guesses.*use Discard/],
  ["handler_back", /took it again.*only guesses.*use Discard/],
  ["missed_again", /still has no receipt.*Fix the cause first/],
  [
    "rerun_missed",
    /Repeat handler has removed the receipt.*use Send again. Discard does not restore/,
  ],
  ["rerun_expired", /cannot be sent.*by hand, then use Discard/],
] as const)("missed notifications are explained by their case: %s", (error_case, text) => {
  const group = { kind: "undelivered", reason: "missed", error_case, example: "Stored" } as const;
  const card = linesOfGroup(group).join(" ");
  expect(card).toMatch(text);
  expect(card).not.toMatch(/Stored|error|fail|\blog|Fix the subscriber/i);
});

test("the advice for a removed handler allows for a move", () => {
  const reason = "handler_removed";
  const move = /^(?=.*its guard).*moved without guards, use Send again/;
  expect(linesOfGroup({ kind: "undelivered", reason }).at(-1)).toMatch(move);
  const lost = { code: "lost_work", failed_at: at(0), deadline: at(60) } as const;
  expect(cardOf({ ...lost, reason }).advice).toMatch(move);
  expect(cardOf({ ...lost, reason: "follow_up_id_changed" }).advice).toMatch(/^Fix the code/);
});

test("a group whose error has lost its message says who can read that", () => {
  const facts = { error: "write() failed: Error", error_function: "write()", error_class: "Error" };
  expect(linesOfGroup({ reason: "definition_failed", ...facts })).toEqual([
    "2 messages failed",
    "Our code failed on it.",
    "write() has failed. Operators find the error's message in the dashboard.",
    "Fix it, deploy, then redrive.",
  ]);
});

test.each([
  [
    "dead_letter",
    0,
    "A redrive is running for some or all of them. aiko started it at 00:00:09. Wait for its results.",
  ],
  ["dead_letter", 10, /A redrive is running.*new failures/],
  ["undelivered", 0, /^A job is sending some or all of them again. aiko/],
] as const)(
  "a running job takes the place of the advice: %s, last failure at %i",
  (kind, last, advice) => {
    const job = { id: "j", actor: "aiko", created_at: at(9) };
    expect(linesOfGroup({ kind, reason: "given_up", last_at: at(last), job }).at(-1)).toMatch(
      advice,
    );
  },
);

test.each([
  ["dynamodb", "ThrottlingException", "capacity"],
  ["dynamodb", "InternalServerError", "AWS Health"],
  ["postgres", "Postgres 42P01", "migration"],
  ["postgres", "Postgres 42501", "database user"],
  ["postgres", "Postgres 53300", "too many connections"],
  ["lambda", "TooManyRequestsException", "reserved concurrency"],
  ["lambda", "ENILimitReachedException", "VPC"],
  ["sns", "KMSAccessDeniedException", "KMS key"],
  ["sns", "KMSThrottlingException", "quota"],
  ["sns", "AuthorizationErrorException", "permissions"],
  ["sns", "NotFoundException", "does not exist"],
] as const)("the error chooses the likely cause: %s, %s", (source, error, advice) => {
  const code = source === "sns" ? "not_announcing" : "not_recording";
  expect(cardOf({ code, source, error }).advice).toContain(advice);
});

test.each([
  [0, "not invoked"],
  [3, "crashes"],
])("a stall with %i messages in flight: %s", (in_flight, advice) => {
  const event_queue = { waiting: 5, in_flight, recorded: 0, refused: 0 };
  expect(cardOf({ code: "not_recording" }, { event_queue }).advice).toContain(advice);
});

test("a function that is behind because of retries is not called slow", () => {
  expect(cardOf({ code: "consumer_behind" }).advice).toContain("too slowly");
  expect(cardOf({ code: "consumer_behind", reason: "load_failed", count: 2 }).advice).toContain(
    "retried again",
  );
});

test.each(["consumer_slow", "subscriber_failing"] as const)(
  "%s has no count if SQS does not answer",
  (code) => {
    expect(cardOf({ code })).toMatchObject({ count: undefined, effect: "" });
  },
);

test("crashes are called crashes", () => {
  expect(linesOfGroup({ reason: "ended_process", example: "It crashed" })).toEqual([
    "2 messages crashed the consumer",
    "Read the consumer's log, fix the cause, then redrive.",
  ]);
});

test.each<Omit<Cause, "severity">>([
  { code: "not_yet" },
  { code: "consumer_behind" },
  { code: "consumer_behind", reason: "row_changed" },
  { code: "subscriber_behind" },
  { code: "subscriber_failing" },
  { code: "subscriber_stalled", error: "RangeError" },
])("only a FIFO queue gets advice on message groups: %o", (cause) => {
  expect(cardOf(cause).advice).not.toMatch(/FIFO|group/);
  expect(cardOf(cause, { fifo: true }).advice).toContain("message group");
});

test.each([
  ["table_inaccessible", "hard-coded"],
  [undefined, "AWS Health"],
] as const)("an error of DynamoDB with the case %s gets the advice %s", (error_case, advice) => {
  const cause = { code: "not_recording", source: "dynamodb", error_case } as const;
  for (const one of [cause, { ...cause, failed_minutes: 5 }])
    expect(cardOf(one).advice?.match(/hard-coded|AWS Health/g)).toEqual([advice]);
});

test.each(["load()", "transaction()"])("the card for %s names only that function", (name) => {
  const { title, advice } = cardOf({
    code: "load_failing",
    error: "transaction() failed",
    error_function: name,
  });
  expect(`${title} ${advice}`.match(/\w+\(\)/g)).toEqual([name, name]);
});

test.each(["subscriber_failing", "subscriber_stalled", "not_yet"] as const)(
  "the card %s says what an earlier attempt has left",
  (code) => {
    const cause = { code, subscriber: "Mail", error: "Error" };
    expect(cardOf(cause).advice).not.toMatch(/at least one|stored/);
    expect(cardOf({ ...cause, stored_refusal: "kept", stored_result: true }).advice).toMatch(
      /at least one notification.*throw `NotYet`.*remove the attribute `remembered`/,
    );
  },
);

test("after an erased refusal, the card does not advise repeating a call", () => {
  const facts = { stored_refusal: "erased", stored_result: true } as const;
  const advice = linesOfGroup({ kind: "undelivered", reason: "subscriber_failed", ...facts }).at(
    -1,
  );
  expect(advice).toMatch(/at least one notification.*Finish the work by hand/);
  expect(advice).not.toMatch(/remember|send them again/);
});

test("an unconfirmed subscription gets its advice by its case, and not by its words", () => {
  const { unconfirmed } = en.deadLetters;
  const reason = "unknown_type";
  const error_case = "unconfirmed_subscription";
  expect(linesOfGroup({ reason, error: "Other words", error_case })).toContain(unconfirmed);
  const error = "SNS subscription is not confirmed";
  expect(linesOfGroup({ reason, error })).not.toContain(unconfirmed);
});

test.each([
  ["load() failed:", undefined, false],
  ["load() failed: Error", "Error", false],
  ["load() failed: TypeError", "TypeError", true],
  ["load() failed: Error: No price", "Error", true],
])("the error %s with the class %s is shown: %s", (error, error_class, isShown) => {
  const card = cardOf({ code: "load_failing", error, error_function: "load()", error_class });
  expect(card.error).toBe(isShown ? error : undefined);
  expect(card.errorHint === undefined).toBe(isShown);
});

test("an error that only repeats the name of the service is left out", () => {
  const errorOf = (error: string) =>
    cardOf({ code: "not_recording", source: "postgres", error }).error;
  expect(errorOf("Postgres")).toBeUndefined();
  expect(errorOf("Postgres 53300")).toBe("Postgres 53300");
});

test.each([
  [600, 630, "Still happening"],
  [600, 780, "No new failures in the last 3m"],
  [10, 15, "Still happening"],
  [10, 25, "No new failures in the last 15s"],
  [0, 2, "No new failures in the last 2s"],
])("failures from second 0 to %i, read at %i: %s", (last, read, text) => {
  const group = { first_at: at(0), last_at: at(last) };
  expect(describeGroupStanding(group, at(read), format).text).toBe(text);
});

test.each([en, ja])(
  "titles differ by subscriber and type, and no line has its count twice: %#",
  (t) => {
    const words = { ...format, t: () => t };
    const cards = ["paid", "shipped"].flatMap((event_type) =>
      [undefined, "Mail", "Points"].flatMap((subscriber) => {
        const cause = {
          subscriber,
          event_types: [event_type],
          count: 37,
          past_half: 37,
          failed_at: at(0),
          deadline: at(1),
        };
        const group = {
          id: "g",
          subscriber,
          event_type,
          count: 37,
          first_at: at(0),
          last_at: at(0),
        };
        const ofGroup = (code: Cause["code"], kind: string, reason: string) =>
          cardOf({ code }, { groups: [Object({ ...group, kind, reason })] }, words);
        return [
          cardOf({ ...cause, code: "lost_work" }, {}, words),
          cardOf({ ...cause, code: "not_yet" }, {}, words),
          cardOf(Object({ ...cause, code: "not_yet", severity: "info" }), {}, words),
          ofGroup("undelivered", "undelivered", "missed"),
          ...(subscriber ? [] : ["ended_process", "given_up"]).map((reason) =>
            ofGroup("dead_letters", "dead_letter", reason),
          ),
        ];
      }),
    );
    expect(new Set(cards.map(({ title }) => title)).size).toBe(cards.length);
    for (const { title, count } of cards) expect(`${title} ${count}`.match(/37/g)).toHaveLength(1);
  },
);

test.each([
  ["handler_work_failed", "Mail has lost work"],
  ["follow_up_id_changed", "Mail has doubled work"],
  ["failed_after_once", "Mail has lost work"],
  ["subscriber_renamed", "Mail has doubled work"],
  ["of_a_later_version", "Mail has lost or doubled work"],
])("the title for %s is: %s", (reason, title) => {
  const times = { failed_at: at(0), deadline: at(1) };
  expect(cardOf({ code: "lost_work", subscriber: "Mail", reason, ...times }).title).toBe(title);
});
