// Todoke's cells of the quick matrix. report.test.ts adds the alternatives, and uses a Postgres server.
import { expect, test } from "vitest";
import { chooseCells } from "../src/matrix/command.ts";
import { run } from "./run.ts";

test("killed processes lose and duplicate nothing, with DynamoDB and with Postgres", async () => {
  const cells = chooseCells().filter(({ system }) => system.isTodoke);
  expect(cells.map(({ system }) => system.key)).toEqual(
    expect.arrayContaining(["todoke", "todoke-sql", "todoke-subscriber"]),
  );
  const { status, output } = await run(
    "lab",
    "matrix",
    ...cells.map(({ name }) => `--cell=${name}`),
  );
  expect(output).toContain("Todoke kept its guarantees in every cell.");
  expect(status).toBe(0);
});
