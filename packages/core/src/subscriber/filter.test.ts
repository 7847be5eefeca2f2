import { expect, test } from "vitest";
import {
  buildFilterPolicy,
  computeTypesTag,
  formatTypesVariable,
  isFilteredOut,
  isFilterForTypesTag,
  parseFilterPolicyTypes,
  parseSubscriberTypes,
} from "./filter.ts";

const many = (count: number) => Array.from({ length: count }, (_, index) => `type.${index}`);

test("types are sorted, and each counts once", () => {
  expect(parseSubscriberTypes(["b", "a", "b"])).toEqual(["a", "b"]);
  expect(parseSubscriberTypes([...many(150), "type.0"])).toHaveLength(150);
  expect(parseSubscriberTypes(undefined)).toBeUndefined();
});

test.each([
  ["order.paid", /^types is not a list/],
  [null, /^types is not a list/],
  [[], /^types is empty.*leave types out/],
  [["a", { type: "b" }], /^types\[1\] is not a text/],
  [[""], /^types\[0\] is empty/],
  [["a\n"], /^types\[0\] holds the control character/],
  [["order.*"], /no wildcards/],
  [many(151), /151 event types, and SNS allows 150/],
])("wrong types are refused: %#", (types, message) => {
  expect(parseSubscriberTypes(types)).toMatch(message);
});

test("the filter has the types as they are published, and is read back as they were written", () => {
  const types = ["50%.off", "注文.確定", "𠮷.paid"];
  const FilterPolicy = buildFilterPolicy(types);
  expect(FilterPolicy).toBe('{"event_type":["50%25.off","注文.確定","%F0%A0%AE%B7.paid"]}');
  expect(parseFilterPolicyTypes({ FilterPolicy })).toEqual(types);
});

test.each([
  ["App\\Paid", String.raw`["App\\\\Paid","App\\Paid"]`],
  ['"paid"', String.raw`["\\\"paid\\\"","\"paid\""]`],
  // Without the second escape, it would let App\Paid through.
  ["App\\\\Paid", String.raw`["App\\\\\\\\Paid"]`],
])("the type %s is escaped twice, and is read back once", (type, values) => {
  const FilterPolicy = buildFilterPolicy([type]);
  expect(FilterPolicy).toBe(`{"event_type":${values}}`);
  expect(parseFilterPolicyTypes({ FilterPolicy })).toEqual([type]);
});

test("a filter without the second escape lists its types, but is not that of a deploy", () => {
  const types = ["App\\Paid", "a", 'say "x"'];
  const FilterPolicy = JSON.stringify({ event_type: types });
  expect(parseFilterPolicyTypes({ FilterPolicy })).toEqual(types);
  expect(isFilterForTypesTag({ FilterPolicy }, computeTypesTag(types))).toBe(false);
  expect(
    isFilterForTypesTag({ FilterPolicy: buildFilterPolicy(types) }, computeTypesTag(types)),
  ).toBe(true);
  expect(
    isFilterForTypesTag(
      { FilterPolicy: '{ "event_type": ["b", "a"] }' },
      computeTypesTag(["a", "b"]),
    ),
  ).toBe(true);
  expect(
    isFilterForTypesTag({ FilterPolicy: '{"event_type":["a"],"x":["y"]}' }, computeTypesTag(["a"])),
  ).toBe(false);
});

test("150 types with a backslash still fit into a filter", () => {
  const types = many(150)
    .map((type) => `App\\${type}`)
    .sort();
  const FilterPolicy = buildFilterPolicy(types);
  expect(JSON.parse(FilterPolicy).event_type).toHaveLength(150);
  expect(parseFilterPolicyTypes({ FilterPolicy })).toEqual(types);
});

test.each([
  {},
  { FilterPolicy: "{}" },
  { FilterPolicy: '{"event_type":["a",{"prefix":"b"}]}' },
  { FilterPolicy: '{"event_type":["a"]}', FilterPolicyScope: "MessageBody" },
])("%j does not say which types pass", (attributes) => {
  expect(parseFilterPolicyTypes(attributes)).toBeUndefined();
});

test("the function's variable knows 150 long types, in a third of Lambda's 4 KB", () => {
  const types = many(150).map((type) => type.repeat(10));
  const variable = formatTypesVariable("MailInbox", types);
  expect(variable).toHaveLength(1_359);
  expect(types.some((type) => isFilteredOut(type, "MailInbox", variable))).toBe(false);
  expect(isFilteredOut("other", "MailInbox", variable)).toBe(true);
  expect(isFilteredOut("other", "MailInbox", undefined)).toBe(false);
});
