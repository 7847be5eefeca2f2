import { execSync } from "node:child_process";
import { createHash } from "node:crypto";
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { root } from "@todoke/testing/root";
import { expect, onTestFinished, test } from "vitest";

const released = join(root, "packages/todoke/test/released");

/** Also those that begin with a dot, except the Finder's. */
const filesIn = (folder: string, from = folder): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name !== ".DS_Store")
    .map(({ parentPath, name }) => relative(from, join(parentPath, name)).replaceAll("\\", "/"))
    .sort();

function hashOf(folder: string): string {
  const hash = createHash("sha256");
  for (const file of filesIn(folder))
    hash.update(`\0${file}\0`).update(readFileSync(join(folder, file)));
  return hash.digest("hex").slice(0, 16);
}

// A new release adds a line. If another line differs, restore that folder from git.
test("no frozen file of a release is changed, added or removed", () => {
  const hashes = globSync("*/frozen", { cwd: released }).map((folder) => [
    dirname(folder),
    hashOf(join(released, folder)),
  ]);
  expect(Object.fromEntries(hashes)).toEqual({
    "0.1": "30eddb289b05fdb5",
    "0.2": "c9a8e6823cb32229",
    "0.3": "6d1778538101df02",
    "0.4": "b7ca11180256c5a3",
    "0.5": "04583b6a381d80f7",
    "0.6": "67b28a20f3d8ab21",
    "0.7": "47b2a142353b1ea8",
    "0.8": "70ffb140d20a5017",
    "0.9": "3a6bc09f1231d54f",
  });
});

test("an install from a git URL has no file of the part `released`", async () => {
  const copy = mkdtempSync(join(tmpdir(), "todoke-files-"));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  // With its scripts, npm would build the package.
  const { scripts, ...manifest } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  writeInto(copy, "package.json", JSON.stringify(manifest));
  for (const file of filesIn(dirname(released), root)) writeInto(copy, file, "");
  const listed = execSync("npm pack --dry-run --json --offline", { cwd: copy, encoding: "utf8" });
  expect(listed).toContain("packages/todoke/test/install.ts");
  expect(listed.match(/test\/released\/[^"]*/g)).toBeNull();
});
