import { isDeepStrictEqual } from "node:util";
import { NumberValue } from "@aws-sdk/lib-dynamodb";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import * as z from "zod";
import { defineEvent } from "../definition/event.ts";
import { createGetter } from "../definition/get.ts";
import { buildNotification } from "../definition/notification.ts";
import { fromBusinessWrite } from "../definition/write.ts";
import { formatWarning, type Warn } from "../diagnostics/warnings.ts";
import { toUnrounded } from "../dynamodb/attribute-value.ts";
import { parseOutgoingPayload, toOutgoingEvents } from "../sending/outgoing-event.ts";
import { Attempt } from "../subscriber/attempt.ts";
import type { NotificationClaim } from "../subscriber/claimed-item.ts";
import { createRemember } from "../subscriber/remember.ts";
import { readNotification } from "../subscriber/subscriber.ts";
import { copyValue } from "./copy.ts";

class Parcel {
  readonly grams: readonly number[];
  constructor(grams: number) {
    this.grams = [grams];
  }
  get content() {
    return this.grams[0];
  }
}

class Fee {
  readonly currency = "EUR";
  readonly #cents: number;
  constructor(cents: number) {
    this.#cents = cents;
  }
  get content() {
    return this.#cents;
  }
}

class OffsetDate extends Date {
  offsetHours = 0;
  get content() {
    return this.offsetHours;
  }
}

class Tally extends Map<string, number> {
  readonly #start = 7;
  get content() {
    return this.#start;
  }
}

const small = fc.integer({ min: 1, max: 999 });
const ordinary = fc.oneof(
  fc.double({ min: -1e15, max: 1e15, noNaN: true }),
  fc.string(),
  fc.boolean(),
  fc.constant(null),
  small.map((count) => ({
    get content() {
      return count;
    },
  })),
);
const special = fc.oneof(
  fc.double(),
  fc.constantFrom(Number.NaN, Number.NEGATIVE_INFINITY, 2 ** 60, undefined, Symbol("s"), () => 1),
  fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n }),
  small.map(BigInt),
  fc.bigInt({ min: 1n, max: 10n ** 24n }).map((digits) => NumberValue.from(`7.${digits}1`)),
  fc.date(),
  fc.constant(new Date(Number.NaN)),
  small.map((offsetHours) => Object.assign(new OffsetDate(0), { offsetHours })),
  fc.uint8Array(),
  fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  fc.float32Array({ noNaN: true }),
  small.map((grams) => new Parcel(grams)),
  small.map((cents) => new Fee(cents)),
  small.map((count) => new Tally([["a", count]])),
  small.map((count) => new Map([[count, "a"]])),
  small.map(
    (count) =>
      new Map<unknown, string>([
        [count, "a"],
        [`${count}`, "b"],
      ]),
  ),
  small.map((count) => new Set(["a", count])),
  small.map((count) => Object.defineProperty({ id: 1 }, "hidden", { get: () => count })),
  small.map((total) => Object.assign([1, 2], { total })),
);
const nested = (leaf: fc.Arbitrary<unknown>) =>
  fc.oneof(
    leaf,
    fc.tuple(leaf, ordinary),
    leaf.map((inner) => ({ lines: [{ inner }] })),
  );

/**
 * The forms that the manual names for a boundary. They are no change. Nor is it one that a field which
 * is not enumerable, or a named field of an array, is left out.
 */
interface Forms {
  /** A date becomes its ISO text. */
  readonly hasDateTexts?: true;
  /** A whole number is a number or a bigint, by its size. */
  readonly hasOneNumberType?: true;
  /** As in JSON, a small bigint becomes a number, and undefined in an array becomes null. */
  readonly isJson?: true;
  /** A Map becomes an object, with texts as keys. */
  readonly hasMapObjects?: true;
}

/** All that an app can see of a value, as plain data. */
function observe(value: unknown, forms: Forms): unknown {
  const part = (one: unknown) => observe(one, forms);
  if (value instanceof NumberValue)
    return forms.hasOneNumberType ? number(value) : { exact: `${value}` };
  if (typeof value === "bigint" && forms.hasOneNumberType) return number(value);
  if (typeof value === "bigint" && forms.isJson && Number.isSafeInteger(Number(value)))
    return Number(value);
  if (typeof value === "number" && forms.hasOneNumberType) return number(value);
  // 0 and -0 are one number.
  if (typeof value !== "object" || value === null) return value === 0 ? 0 : value;
  if (Array.isArray(value))
    return Array.from(value, (one) => part(forms.isJson ? (one ?? null) : one));
  if (value instanceof Uint8Array) return { bytes: [...value] };
  if (value instanceof Set) return { set: [...value].map(part) };
  if (value instanceof Date && forms.hasDateTexts) return value.toJSON() ?? "invalid";
  const fields = Object.entries(value).filter(([, one]) => one !== undefined);
  const entries = value instanceof Map ? [...value] : fields;
  const isMapObject = value instanceof Map && forms.hasMapObjects;
  return {
    class: isMapObject ? "Object" : value.constructor.name,
    time: value instanceof Date ? value.getTime() : undefined,
    content: isMapObject ? undefined : part(Reflect.get(value, "content")),
    entries: entries.map(([key, one]) => [isMapObject ? String(key) : key, part(one)]),
  };
}

const number = (value: unknown) => ({ number: String(value) });

const event = defineEvent({
  type: "weighed",
  schema: z.looseObject({ id: z.string() }),
  eventId: ({ id }) => id,
});

function store(value: unknown, warn?: Warn) {
  const params = () => ({ TableName: "Scales", Item: { id: "1", value } });
  return fromBusinessWrite({ params }, {}, warn).item.Put?.Item ?? {};
}

type Cross = (value: unknown, warn: Warn) => unknown;

const boundaries: [name: string, Cross, Forms][] = [
  [
    "a row",
    (value, warn) => toUnrounded(store(value, warn)).value,
    { hasOneNumberType: true, hasMapObjects: true },
  ],
  [
    "a row and get",
    async (value, warn) => {
      const row = store(value, warn);
      const { get } = createGetter(async () => row, warn);
      return (await get("Scales", { id: "1" }, z.looseObject({ id: z.string() })))?.value;
    },
    { hasOneNumberType: true, hasMapObjects: true },
  ],
  [
    "a notification",
    (value, warn) => {
      const { body } = buildNotification(
        { eventId: "1", eventType: "t" },
        { body: { value } },
        warn,
      );
      return Object(readNotification(body, { event_id: "1", event_type: "t" })?.body).value;
    },
    { isJson: true, hasDateTexts: true },
  ],
  [
    "send",
    (value, warn) =>
      Object(toOutgoingEvents(event, { id: "1", value }, {}, warn).map(parseOutgoingPayload)[0])
        .value,
    { isJson: true, hasDateTexts: true, hasOneNumberType: true },
  ],
  [
    "remember",
    (value, warn) => {
      // `remember` uses only these fields of a claim.
      const claim = {
        remembered: undefined,
        sentBefore: { sent: [], sent_count: 0 },
        noteStep() {},
        store: async () => {},
      } as unknown as NotificationClaim;
      const time = { sleep: async () => {}, random: Math.random };
      return createRemember(new Attempt(claim, warn), () => 30_000, time)(() => value);
    },
    { isJson: true, hasDateTexts: true },
  ],
  ["a copy between functions", copyValue, {}],
];

/** The exception: a number with more digits than a double has. The last two come from `get` alone. */
const NUMBER_WARNINGS = ["number_read_as_bigint", "get_rounds_number", "get_returns_bigint"];

describe.each(boundaries)("%s", (_, cross, forms) => {
  async function tryValue(value: unknown) {
    const warnings: string[] = [];
    try {
      const arrived = await cross(value, ({ code }) => warnings.push(code));
      const isUnchanged = isDeepStrictEqual(observe(arrived, forms), observe(value, forms));
      return { warnings, result: isUnchanged ? "unchanged" : "changed" };
    } catch (error) {
      // Any other error is a crash, which tells the user nothing.
      expect(String(error)).toMatch(/^(DefinitionFault|SendRefused|ResultRefused): /);
      return { warnings, result: "refused" };
    }
  }

  test("a value arrives unchanged, or is refused", async () => {
    const property = fc.asyncProperty(nested(special), async (value) => {
      const { warnings, result } = await tryValue(value);
      expect(NUMBER_WARNINGS).toEqual(expect.arrayContaining(warnings));
      if (warnings.length === 0) expect(result).not.toBe("changed");
    });
    await fc.assert(property, { seed: 4, numRuns: 600 });
  });

  test("ordinary data arrives without a warning", async () => {
    const property = fc.asyncProperty(nested(ordinary), async (value) => {
      expect(await tryValue(value)).toEqual({ warnings: [], result: "unchanged" });
    });
    await fc.assert(property, { seed: 4, numRuns: 200 });
  });
});

const send = (value: unknown, warn?: Warn) => toOutgoingEvents(event, { id: "1", value }, {}, warn);
const notify = (content: object) => buildNotification({ eventId: "1", eventType: "t" }, content);

test.each<[string, unknown, string]>([
  ["a hidden field", Object.defineProperty({ id: 1 }, "hidden", { value: 2 }), '{"id":1}'],
  ["a named field of an array", Object.assign([1, 2], { total: 3 }), "[1,2]"],
  ["undefined in an array", [undefined, 1], "[null,1]"],
  ["a small bigint", 3n, "3"],
  [
    "an instance without getters",
    new (class {
      id = 1;
      describe() {}
    })(),
    '{"id":1}',
  ],
  [
    "an instance with only a private method",
    new (class {
      id = this.#first();
      #first() {
        return 1;
      }
    })(),
    '{"id":1}',
  ],
])("%s is ordinary JSON", (_, value, json) => {
  expect(notify({ body: { value } }).body).toBe(
    `{"event_id":"1","event_type":"t","value":${json}}`,
  );
});

test("a row stores the keys of a Map as texts, and refuses undefined that would move an element", () => {
  expect(store(new Map([[7, "a"]])).value).toEqual({ M: { 7: { S: "a" } } });
  expect(store(["a", undefined]).value).toEqual({ L: [{ S: "a" }] });
  expect(() => store([undefined, "a"])).toThrow("Scales.value holds undefined");
});

test("a long list of numbers beyond 2^53 uses up only one warning", () => {
  const warnings = new Set<string>();
  for (const cross of [store, send])
    cross([2 ** 60, 2 ** 61], (warning) => warnings.add(formatWarning(warning)));
  expect([...warnings]).toEqual([
    expect.stringMatching(/^Scales\.value\[\] is a number beyond 2\^53/),
    expect.stringMatching(/^An element of an array in the payload of weighed is a number beyond/),
  ]);
});

const fee = Object(new Fee(1));

test.each<[string, () => unknown]>([
  ["attributes", () => notify({ attributes: fee })],
  ["body", () => notify({ body: fee })],
  ["Fees", () => fromBusinessWrite({ params: () => ({ TableName: "Fees", Item: fee }) }, {})],
  ["The option attributes", () => toOutgoingEvents(event, { id: "1" }, { attributes: fee })],
])("a whole value with private fields is refused: %s", (place, cross) => {
  expect(cross).toThrow(`${place} is an instance of Fee with private fields`);
});

test("a change of a copy does not reach the original", () => {
  const make = () => ({
    at: Object.assign(new OffsetDate(0), { offsetHours: 9 }),
    bytes: Buffer.from([1]),
    byName: new Map([["a", [1]]]),
  });
  const original = make();
  const copy = copyValue(original);
  copy.at.setTime(5);
  copy.at.offsetHours = 0;
  copy.bytes.fill(0);
  copy.byName.get("a")?.pop();
  expect(original).toStrictEqual(make());
  expect(original.at.offsetHours).toBe(9);
});

test("a circular value is copied", () => {
  const tree = { children: Array.of<object>() };
  tree.children.push({ parent: tree });
  const copy = copyValue(tree);
  expect(copy).not.toBe(tree);
  expect(Object(copy.children[0]).parent).toBe(copy);
});

test("an object that appears twice gets two copies", () => {
  const empty = { litres: 0 };
  const copy = copyValue({ from: empty, to: empty });
  copy.from.litres -= 5;
  copy.to.litres += 5;
  expect(copy).toEqual({ from: { litres: -5 }, to: { litres: 5 } });
});

test("no warning or refusal has an email address that is used as a key", () => {
  const texts: string[] = [];
  const warn: Warn = (warning) => texts.push(formatWarning(warning));
  for (const cross of [store, send]) cross({ "aiko@example.com": 2 ** 60 }, warn);
  expect(texts).toEqual([
    expect.stringMatching(/^Scales\.value\.… is a number/),
    expect.stringMatching(/^"…" in the payload/),
  ]);
  const parcels = { "aiko@example.com": new Parcel(1) };
  expect(() => store(parcels)).toThrow("Scales.value.… is an instance");
  expect(() => send(parcels)).toThrow('"…" in the payload');
  expect(() => store({ "aiko@example.com": new Date() })).toThrow("Scales.value.… is a Date");
});

test("a row refuses an instance with a function as a field, and names its class", () => {
  class Box {}
  expect(() => store(Object.assign(new Box(), { constructor: Box }))).toThrow(
    "Scales.value is an instance of Box, which",
  );
});

test("a body's toJSON() may turn its dates into texts, because that loses nothing", () => {
  class Paid {
    at = new Date(0);
    toJSON() {
      return { at: this.at.toISOString() };
    }
  }
  expect(notify({ body: new Paid() }).body).toBe(
    '{"event_id":"1","event_type":"t","at":"1970-01-01T00:00:00.000Z"}',
  );
});
