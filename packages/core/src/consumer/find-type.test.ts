import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { expect, test } from "vitest";
import { type App, eventOf, resultsOf } from "../../test/receive.ts";

const upload = JSON.stringify({ Records: [{ eventName: "ObjectCreated:Put", s3: {} }] });
const notify = () => ({ body: "recorded" });

test("the attribute event_type gives an S3 record its type, also through SNS", () => {
  expect(eventOf({}, upload, { event_type: "t" }).eventType).toBe("t");
  const attributes = { event_type: { Type: "String", Value: "t" } };
  expect(eventOf({}, wrapInSnsEnvelope(upload, attributes)).eventType).toBe("t");
});

test("an S3 record whose own type is defined keeps its type and its id", () => {
  const app: App = { type: "s3.ObjectCreated", eventId: (_, { type }) => type };
  expect(eventOf(app, upload, { event_type: "t" })).toMatchObject({
    eventType: "s3.ObjectCreated",
    eventId: "s3.ObjectCreated",
  });
});

test.each([
  [["s3.ObjectCreated"], "other", /^ignored/],
  [["s3.*"], "other", /^ignored/],
  [["s3.*"], "t", /^recorded/],
  [["other"], "other", /^ignored/],
  [[], "other", /^unknown_type: "other" is not registered.*If that value is not the event type/],
])("an S3 record with ignore: %j and the attribute %s", (ignore, event_type, result) => {
  expect(resultsOf({ ignore, notify }, upload, { event_type })).toEqual([
    expect.stringMatching(result),
  ]);
});

test.each([
  ["supplier/1", "supplier.shipment.arrived", true],
  ["supplier/1", "supplier.shipment.lost", false],
  ["1", "supplier.shipment.arrived", false],
  ["carrier/1", "supplier.shipment.arrived", false],
])("an event with the id %s and the type %s is told of the prefix: %s", (id, type, isTold) => {
  const [result] = resultsOf({ type: "shipment.arrived" }, { id, type, data: {} });
  expect(result).toContain(
    isTold
      ? 'unknown_type: "supplier.shipment.arrived" is not registered, but "shipment.arrived" is. A webhook adds its name'
      : `unknown_type: "${type}" is not registered. If it is for another component`,
  );
});
