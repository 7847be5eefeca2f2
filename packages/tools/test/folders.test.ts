import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "./root.ts";

/** A folder may import only from the folders before it. The linter sees only cycles of files. */
const orders = {
  core: "base diagnostics values dynamodb messages definition inbox upgrades recording publishing telemetry dead-letters consumer sweeper sending subscriber wiring",
  api: "contract base activity events dead-letters jobs erasing lookup health scheduled http",
  local: "base faults engines lambda system web commands",
  dashboard: "words sentences styles settings api text state elements forms frame rows pages",
};

test.each(Object.entries(orders))("imports in %s point one way", (name, order) => {
  const cwd = join(root, "packages", name, "src");
  const placeOf = (file: string) => order.split(" ").indexOf(file.replace(/[\\/.].*/, ""));
  const files = globSync("*/**/*.{ts,tsx}", { cwd, exclude: ["**/*.test.*"] });
  expect(files.length).toBeGreaterThan(10);
  expect(
    files.filter((file) => placeOf(file) < 0),
    "not in a listed folder",
  ).toEqual([]);
  const wrong = files.flatMap((file) =>
    (readFileSync(join(cwd, file), "utf8").match(/(?<=from "|import\(")\..+?(?=")/g) ?? [])
      .filter((path) => placeOf(join(file, "..", path)) > placeOf(file))
      .map((path) => `${file} imports ${path}`),
  );
  expect(wrong).toEqual([]);
});
