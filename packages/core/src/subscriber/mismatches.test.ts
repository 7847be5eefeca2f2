import { expect, test } from "vitest";
import { compareHandlers, isMisspelling } from "./mismatches.ts";

const definitions = [
  { type: "member.created", aliases: ["member.joined"], has_notification: true },
  { type: "invoice.paid", aliases: [], has_notification: true },
  { type: "invoice.pain", aliases: [], has_notification: false },
];

function found(handlers: string[], types?: string[]): string[] {
  const { missed, notes } = compareHandlers({ handlers, types }, definitions);
  return [
    ...missed.map(
      ({ kind, type, wanted, isFilteredOut }) =>
        `${type} ${isFilteredOut ? "filtered" : "skipped"}, ${kind} ${wanted}`,
    ),
    ...notes.map(({ kind, type }) => `${kind} ${type}`),
  ];
}

test.each([
  [["invoice.paid"], undefined, []],
  [["member.joined", "member.created"], undefined, []],
  [["member.joined"], undefined, ["member.created skipped, alias member.joined"]],
  [
    ["member.joined", "member.created"],
    ["member.joined"],
    ["member.created filtered, alias member.joined"],
  ],
  [["member.created"], ["member.joined"], ["member.created filtered, alias member.joined"]],
  [["invoice.payed"], undefined, ["invoice.paid skipped, misspelled invoice.payed"]],
  [["invoice.payed"], ["invoice.payed"], ["invoice.paid filtered, misspelled invoice.payed"]],
  [["invoice.payed", "invoice.paid"], undefined, ["never_published invoice.payed"]],
  // It is defined, so it is no misspelling.
  [["invoice.pain"], undefined, ["never_published invoice.pain"]],
  [["order.placed"], undefined, ["never_published order.placed"]],
  [["member.created"], ["invoice.paid", "member.created"], ["no_handler invoice.paid"]],
])("handlers %j with the types %j: %j", (handlers, types, expected) => {
  expect(found(handlers, types)).toEqual(expected);
});

test.each([
  ["invoice.payed", "invoice.paid"],
  ["invoice_paid", "invoice.paid"],
  ["InvoicePaid", "invoice.paid"],
  ["invoices.paid", "invoice.paid"],
  ["order.canceled", "order.cancelled"],
  ["order.recieved", "order.received"],
  ["order.palced", "order.placed"],
])("%s is a misspelling of %s", (typed, type) => {
  expect(isMisspelling(typed, type)).toBe(true);
});

test.each([
  ["order.paid", "order.placed"],
  ["order.packed", "order.placed"],
  ["user.blocked", "user.locked"],
  ["comment.reacted", "comment.created"],
  ["user.unlocked", "user.locked"],
  ["user.deactivated", "user.activated"],
  ["order.updated", "order.created"],
  ["invoice.paid.v2", "invoice.paid.v1"],
  ["shipped.uk", "shipped.us"],
  ["在庫.入荷", "在庫.出荷"],
])("%s is another type than %s", (typed, type) => {
  expect(isMisspelling(typed, type)).toBe(false);
});
