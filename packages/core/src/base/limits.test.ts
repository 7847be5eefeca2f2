import { expect, test } from "vitest";
import { daysToSeconds, limits } from "./limits.ts";

test("counts days in seconds", () => {
  expect(daysToSeconds(30)).toBe(2_592_000);
});

test("hides a message for six consumer timeouts and the batch window", () => {
  const least = 6 * limits.consumerTimeoutSeconds + limits.batchWindowSeconds;
  expect(limits.visibilitySeconds).toBeGreaterThanOrEqual(least);
});

test("a row is not due while its consumer can still be running", () => {
  expect(limits.sweepGraceSeconds).toBeGreaterThan(limits.consumerTimeoutSeconds);
});

test("the queue keeps a message until its last receive", () => {
  const received = limits.maxReceives * limits.visibilitySeconds;
  expect(received).toBeLessThan(daysToSeconds(limits.queueRetentionDays));
});

test("ends a sweep before its lease does", () => {
  expect(limits.sweeperTimeoutSeconds).toBeLessThan(limits.sweepLeaseSeconds);
});

test("leaves the consumer most of its time to start work in", () => {
  const milliseconds = limits.consumerTimeoutSeconds * 1_000;
  expect(limits.stopStartingMilliseconds * 2).toBeLessThan(milliseconds);
});

test("stays within AWS's limits", () => {
  expect(limits.consumerTimeoutSeconds).toBeLessThanOrEqual(900);
  expect(limits.visibilitySeconds).toBeLessThanOrEqual(43_200);
  expect(limits.deadLetterRetentionDays).toBeLessThanOrEqual(14);
  expect(limits.eventIdBytes).toBeLessThanOrEqual(2_048);
  expect(limits).toMatchObject({
    itemBytes: 409_600,
    transactionItems: 100,
    transactionBytes: 4_194_304,
    partiqlStatements: 25,
    notificationBytes: 262_144,
    publishBatchEntries: 10,
    queueMessageBytes: 1_048_576,
    queueBatchEntries: 10,
    maxReceives: 1_000,
  });
});
