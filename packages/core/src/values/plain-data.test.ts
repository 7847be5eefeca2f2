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
import type { NotificationClaim } from "../subscriber/claim.ts";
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
  small.map((count) => new Set(["a", count])),
  small.map((count) => Object.defineProperty({ id: 1 }, "content", { get: () => count })),
);
const nested = (leaf: fc.Arbitrary<unknown>) =>
  fc.oneof(
    leaf,
    fc.tuple(leaf, ordinary),
    leaf.map((inner) => ({ lines: [{ inner }] })),
  );

/** The forms that the manual names for a boundary. They are no change. */
interface Forms {
  /** A date becomes its ISO text. */
  readonly hasDateTexts?: true;
  /** A whole number is a number or a bigint, by its size. */
  readonly hasOneNumberType?: true;
  /** A Map becomes an object. */
  readonly hasMapObjects?: true;
}

/** All that an app can see of a value, as plain data. */
function observe(value: unknown, forms: Forms): unknown {
  const part = (one: unknown) => observe(one, forms);
  if (value instanceof NumberValue)
    return forms.hasOneNumberType ? number(value) : { exact: `${value}` };
  if (typeof value === "bigint" && forms.hasOneNumberType) return number(value);
  if (typeof value === "number" && forms.hasOneNumberType) return number(value);
  // 0 and -0 are one number.
  if (typeof value !== "object" || value === null) return value === 0 ? 0 : value;
  if (Array.isArray(value)) return value.map(part);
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
    entries: entries.map(([key, one]) => [key, part(one)]),
  };
}

const number = (value: unknown) => ({ number: String(value) });

const event = defineEvent({
  type: "weighed",
  schema: z.looseObject({ id: z.string() }),
  eventId: ({ id }) => id,
});

function store(value: unknown, warn: Warn) {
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
    { hasDateTexts: true },
  ],
  [
    "send",
    (value, warn) =>
      Object(toOutgoingEvents(event, { id: "1", value }, {}, warn).map(parseOutgoingPayload)[0])
        .value,
    { hasDateTexts: true, hasOneNumberType: true },
  ],
  [
    "remember",
    (value, warn) => {
      // `remember` uses only these fields of a claim.
      const claim = {
        remembered: undefined,
        noteStep() {},
        store: async () => {},
      } as unknown as NotificationClaim;
      const time = { sleep: async () => {}, random: Math.random };
      return createRemember(new Attempt(claim, warn), () => 30_000, time)(() => value);
    },
    { hasDateTexts: true },
  ],
  ["a copy between functions", copyValue, {}],
];

describe.each(boundaries)("%s", (_, cross, forms) => {
  async function tryValue(value: unknown) {
    const told: string[] = [];
    try {
      const arrived = await cross(value, (warning) => told.push(formatWarning(warning)));
      return {
        told,
        isUnchanged: isDeepStrictEqual(observe(arrived, forms), observe(value, forms)),
      };
    } catch (error) {
      // Any other error is a crash, which tells the user nothing.
      expect(String(error)).toMatch(/^(DefinitionFault|SendRefused|ResultRefused): /);
      return { told: [String(error)], isUnchanged: false };
    }
  }

  test("a value arrives unchanged, or the user is told", async () => {
    const property = fc.asyncProperty(nested(special), async (value) => {
      const { told, isUnchanged } = await tryValue(value);
      return isUnchanged || told.length > 0;
    });
    await fc.assert(property, { seed: 4, numRuns: 600 });
  });

  test("ordinary data arrives without a warning", async () => {
    const property = fc.asyncProperty(nested(ordinary), async (value) => {
      expect(await tryValue(value)).toEqual({ told: [], isUnchanged: true });
    });
    await fc.assert(property, { seed: 4, numRuns: 200 });
  });
});

test("a long list uses up only one warning", () => {
  const warnings = new Set<string>();
  const parcels = [new Parcel(1), new Parcel(2)];
  store(parcels, (warning) => warnings.add(formatWarning(warning)));
  toOutgoingEvents(event, { id: "1", parcels }, {}, (warning) =>
    warnings.add(formatWarning(warning)),
  );
  expect([...warnings]).toEqual([
    expect.stringMatching(/^Scales\.value\[\] is an instance of Parcel\./),
    expect.stringMatching(/^An element of an array in the payload of weighed is an instance of/),
  ]);
});

test("a body, attributes and a whole row that are instances get a warning", () => {
  const warnings: string[] = [];
  const warn: Warn = (warning) => warnings.push(formatWarning(warning).replace(/\..*/, ""));
  const attributes = Object(new Fee(1));
  buildNotification({ eventId: "1", eventType: "t" }, { body: new Fee(1), attributes }, warn);
  fromBusinessWrite({ params: () => ({ TableName: "Fees", Item: new Fee(1) }) }, {}, warn);
  toOutgoingEvents(event, { id: "1" }, { attributes }, warn);
  expect(warnings).toEqual([
    "attributes is an instance of Fee",
    "body is an instance of Fee",
    "Fees is an instance of Fee",
    "The option attributes of send() is an instance of Fee",
  ]);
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
  const parcels = { "aiko@example.com": new Parcel(1) };
  store(parcels, warn);
  toOutgoingEvents(event, { id: "1", parcels }, {}, warn);
  expect(texts).toEqual([
    expect.stringMatching(/^Scales\.value\.… is an instance/),
    expect.stringMatching(/^"…" in the payload/),
  ]);
  expect(() => store({ "aiko@example.com": new Date() }, warn)).toThrow("Scales.value.… is a Date");
});

test.each([
  ["is a number beyond 2^53", 2 ** 60],
  ["is an array with named fields", Object.assign([1, 2], { total: 3 })],
])("a row and send() warn of a value that %s", (text, value) => {
  const warnings: string[] = [];
  store(value, (warning) => warnings.push(formatWarning(warning)));
  toOutgoingEvents(event, { id: "1", value }, {}, (warning) =>
    warnings.push(formatWarning(warning)),
  );
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining(text)));
});

test("a row refuses an instance with a function as a field, and names its class", () => {
  const parcel = Object.assign(new Parcel(1), { constructor: Parcel });
  expect(() => store(parcel, () => {})).toThrow("Scales.value is an instance of Parcel, which");
});
