import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, matchesGlob, relative } from "node:path";
import { expect, test } from "vitest";
import { defaultParts, filesOf, partNames, partOf, root, testFiles } from "../src/tests/parts.ts";

const read = (file: string) => readFileSync(join(root, file), "utf8");

test("each test file is in a part, and Vitest finds it once", () => {
  const list = ["node_modules/vitest/vitest.mjs", "list", "--filesOnly", "--json"];
  const found: { file: string }[] = JSON.parse(
    execFileSync(process.execPath, list, { cwd: root, encoding: "utf8" }),
  );
  const files = found.map(({ file }) => relative(root, file).replaceAll("\\", "/")).sort();
  expect(files).toEqual(testFiles());
  expect(new Set(partNames.flatMap(filesOf))).toEqual(new Set(files));
});

// Otherwise a slow file that is renamed would move into `npm test` unnoticed.
test("each pattern of a part matches a file", () => {
  const files = testFiles();
  const unused = partNames
    .flatMap((name) => [...partOf(name).files, ...(partOf(name).repeats ?? [])])
    .filter((pattern) => !files.some((file) => matchesGlob(file, `packages/${pattern}`)));
  expect(unused).toEqual([]);
});

test("each Postgres test runs on a server, except the one of PGlite", () => {
  const onServer = filesOf("postgres");
  const others = testFiles().filter(
    (file) => file.startsWith("packages/postgres/test/") && !onServer.includes(file),
  );
  expect(others).toEqual(["packages/postgres/test/pglite.test.ts"]);
});

test("the GitHub workflow has a job for each part", () => {
  const workflow = read(".github/workflows/ci.yml");
  expect(workflow).toContain(`part: [${partNames.join(", ")}]\n`);
  expect(workflow).toContain("- run: .ci/run ${{ matrix.part }}\n");
  expect(workflow).toContain("- run: npm run check\n");
});

test(".ci/run has each part that `npm test` leaves out, except the rehearsals", () => {
  const rest = partNames.filter((name) => !defaultParts.includes(name) && name !== "rehearsals");
  expect(read(".ci/run")).toContain(`for part in ${rest.join(" ")}; do\n`);
});

test("CONTRIBUTING.md lists each part", () => {
  expect(read("CONTRIBUTING.md").match(/(?<=^\| `)\w+(?=` \|)/gm)).toEqual(partNames);
});
