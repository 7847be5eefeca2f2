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
