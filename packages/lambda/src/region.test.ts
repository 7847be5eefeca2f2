import { expect, test } from "vitest";
import { parseQueueRegion, toRegionConfig } from "./region.ts";

test.each([
  ["https://sqs.eu-central-2.amazonaws.com/123456789012/events", "eu-central-2"],
  ["https://sqs.cn-north-1.amazonaws.com.cn/123456789012/events", "cn-north-1"],
  ["http://sqs.ap-northeast-1.localhost:4566/000000000000/events", undefined],
  ["http://127.0.0.1:4566/000000000000/events", undefined],
])("the region of %s is %s", (url, region) => {
  expect(parseQueueRegion(url)).toBe(region);
});

test("a topic's client has its region, and without a link that of the function", () => {
  expect(toRegionConfig("arn:aws:sns:us-east-1:123456789012:alerts")).toEqual({
    region: "us-east-1",
  });
  expect(toRegionConfig("")).toEqual({});
});
