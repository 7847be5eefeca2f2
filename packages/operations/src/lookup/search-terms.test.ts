import { expect, test } from "vitest";
import { toSearchTerms } from "./search-terms.ts";

test.each([
  ...["order 10532", "#10532", "Order #10532", "order no. 10532", "No.10532", "order: 10532"],
  ...['"orderId": "10532",', '"orderId":10532', "id=10532", '"10532"', "customer's number 10532"],
  ...["注文10532", "注文番号：１０５３２", "注文ID：10532", "＃１０５３２", "「10532」", "10532番"],
])("%s is searched as typed, and as 10532", (text) => {
  const terms = toSearchTerms(text);
  expect([terms[0], terms.at(-1)]).toEqual([text, "10532"]);
});

test.each(["order-10532", "urn:order:1", "s3://files/a.pdf#1", "Taro Yamada", "山田太郎", "#"])(
  "%s has no label",
  (text) => {
    expect(toSearchTerms(text)).toEqual([text]);
  },
);

test("a customer's code needs no digit", () => {
  expect(toSearchTerms("customer VINET")).toEqual(["customer VINET", "VINET"]);
});
