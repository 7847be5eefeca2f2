// The Postgres cells of kills.system.test.ts. `npm test` runs them on PGlite, and this file on a server.
import { expect, test } from "vitest";
import { chooseCells } from "../src/matrix/command.ts";
import { run } from "./run.ts";

test("killed processes lose and duplicate nothing in Postgres", async () => {
  const cells = chooseCells().filter(({ name }) => name.startsWith("todoke-sql"));
  expect(cells).not.toEqual([]);
  const { status, output } = await run(
    "lab",
    "matrix",
    ...cells.map(({ name }) => `--cell=${name}`),
  );
  expect(output).toContain("Todoke kept its guarantees in every cell.");
  expect(status).toBe(0);
});
