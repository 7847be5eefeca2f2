import { expect, test } from "vitest";
import { judgeCheck } from "./check.ts";

const found = (result: string, id: string, message = "") => ({
  component: "Fifo",
  id,
  result,
  message,
});
const judged = (status: number, ...checks: object[]) =>
  judgeCheck({ succeeded: status === 0, status, output: JSON.stringify({ checks }) });

test("a check that has passed with a warning says so, and quotes it", () => {
  expect(judged(0, found("warning", "consumer", "Its access was not checked."))).toEqual({
    verdict: { result: "held", detail: "but with warnings, which are below" },
    quotes: ["todoke check says:\nwarning Fifo consumer: Its access was not checked."],
  });
});

test("notes, and the warning about alarms without a recipient, are not quoted", () => {
  const { verdict, quotes } = judged(0, found("note", "schedule"), found("warning", "alarms"));
  expect([verdict.result, quotes]).toEqual(["held", []]);
});

test("only a failure fails the line, and it does not hold without findings", () => {
  expect(judged(1, found("failure", "table")).verdict.result).toBe("failed");
  expect(judged(2, found("unknown", "table")).verdict.result).toBe("not tried");
  expect(judgeCheck({ succeeded: true, status: 0, output: "" }).verdict.result).toBe("not tried");
});
