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

/** Its app is frozen too. An older app only opens the stored data, and may be edited. */
const LAST_RELEASE = "0.9";

function hashOf(release: string): string {
  const folder = join(released, release, "frozen");
  const isFrozen = (file: string) => release === LAST_RELEASE || !file.startsWith("app/");
  const hash = createHash("sha256");
  for (const file of filesIn(folder).filter(isFrozen))
    hash.update(`\0${file}\0`).update(readFileSync(join(folder, file)));
  return hash.digest("hex").slice(0, 16);
}

// A new release adds a line. If another line differs, restore that folder from git.
test("no frozen file of a release is changed, added or removed", () => {
  const hashes = globSync("*/frozen", { cwd: released }).map((folder) => [
    dirname(folder),
    hashOf(dirname(folder)),
  ]);
  expect(Object.fromEntries(hashes)).toEqual({
    "0.1": "22b6dcbacb013e03",
    "0.2": "5110bfd00d412b26",
    "0.3": "90ac4b3834825896",
    "0.4": "2af65c462ab90749",
    "0.5": "6ddd35d7e444e411",
    "0.6": "bf21500f01fe37be",
    "0.7": "0128daa8840266aa",
    "0.8": "1dadfaa986e1dc64",
    "0.9": "3a6bc09f1231d54f",
    stages: "2d5bb83c76c77dfd",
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
