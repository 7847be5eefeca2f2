import { expect, test } from "vitest";
import { bugs } from "../src/mutants/bugs.ts";
import { run } from "./run.ts";

test("the explorer finds every planted bug, by the guarantee that it breaks", async () => {
  const { status, output } = await run("lab", "mutants");
  expect(output).toContain(`${bugs.length} of ${bugs.length} caught`);
  expect(status).toBe(0);
});
