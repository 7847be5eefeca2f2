import { expect, test } from "vitest";
import { toResultJson } from "./result-json.ts";

test("results keep the fields of version 0.1 beside the names", () => {
  const results = [
    { guarantee: "no ghosts", breaks: "no loss" },
    { counts: { publishedTwice: 0 } },
  ];
  expect(JSON.parse(toResultJson(results))).toEqual([
    { guarantee: "no ghosts", promise: 4, expectedGuarantee: "no loss", breaks: 3 },
    { counts: { publishedTwice: 0, announcedTwice: 0 } },
  ]);
});
