import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { beforeEach, expect, test } from "vitest";
import { listTestFiles, root } from "../tests/parts.ts";
import { type Library, libraries, testsOfLibraries } from "./libraries.ts";
import {
  findNewestVersion,
  readAllowedRange,
  readInstalledVersions,
  readPinnedVersion,
  setVersion,
} from "./versions.ts";

let copy: string;
beforeEach(() => {
  copy = mkdtempSync(join(tmpdir(), "todoke-versions-"));
  for (const [file] of libraries.flatMap(({ pins }) => pins))
    cpSync(join(root, file), join(copy, file));
  return () => rmSync(copy, { recursive: true });
});

const read = (file: string) => readFileSync(join(copy, file), "utf8");
const named = (name: string): Library =>
  libraries.find((one) => one.name === name) ?? expect.unreachable();

// Vitest ignores a path that matches no file.
test("each listed test file exists", () => {
  const files = listTestFiles();
  expect(testsOfLibraries.filter((file) => !files.includes(file))).toEqual([]);
});

test("each library gets its own version, and the peers keep their ranges", () => {
  const { peerDependencies } = JSON.parse(read("package.json"));
  for (const [index, library] of libraries.entries()) setVersion(copy, library, `99.0.${index}`);
  for (const [index, library] of libraries.entries())
    expect(readPinnedVersion(copy, library)).toBe(`99.0.${index}`);
  expect(read("pnpm-workspace.yaml")).toContain("drizzle-orm1: npm:drizzle-orm@99.0.2\n");
  expect(JSON.parse(read("package.json"))).toMatchObject({
    dependencies: { electrodb: "99.0.7" },
    devDependencies: { sst: "99.0.0" },
    peerDependencies,
  });
});

test("a range comes from the manifest, or starts at the pinned version", () => {
  const manifest = { dependencies: { electrodb: "^3.1.0" }, peerDependencies: { sst: "~4.5.0" } };
  writeInto(copy, "package.json", JSON.stringify(manifest));
  setVersion(copy, named("drizzle-orm1"), "1.2.3");
  const ranges = ["electrodb", "sst", "drizzle-orm1"].map((name) =>
    readAllowedRange(copy, named(name)),
  );
  expect(ranges).toEqual(["^3.1.0", "~4.5.0", ">=1.2.3"]);
});

test.each([
  [["4.17.2", "4.9.0", "4.17.10", "4.2.0"], "4.17.10"],
  [["1.0.0-rc.10", "1.0.0-rc.11-ab785fc", "1.0.0-rc.6"], "1.0.0-rc.10"],
  [["1.0.0", "1.0.0-rc.6"], "1.0.0"],
])("the newest of %j is %s", (versions, newest) => {
  expect(findNewestVersion(versions)).toBe(newest);
});

test("another version is found wherever a test can load it", () => {
  for (const [index, folder] of [".", "packages/core", ".todoke/app"].entries())
    writeInto(copy, `${folder}/node_modules/sst/package.json`, `{ "version": "4.${index}.0" }`);
  writeInto(copy, ".sst/platform/version", "4.3.0");
  expect(readInstalledVersions(copy, named("sst"))).toEqual(["4.0.0", "4.1.0", "4.2.0", "4.3.0"]);
  expect(readInstalledVersions(copy, named("pg"))).toEqual([]);
});
