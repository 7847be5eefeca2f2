import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, onTestFinished, test } from "vitest";
import { copyManual } from "../manual.ts";

/** The target of each relative link of the manual, by its path from `folder`. */
function targetsIn(folder: string): string[] {
  const pages = ["README*.md", "CHANGELOG.md", "SECURITY.md", "docs/**/*.md"];
  return globSync(pages, { cwd: folder }).flatMap((page) => {
    const text = readFileSync(join(folder, page), "utf8").replace(/^ *```.*?^ *```/gms, "");
    return Array.from(text.matchAll(/\]\((?!\w+:)([^)#]+)/g), ([, path = ""]) =>
      join(dirname(page), path),
    );
  });
}

/** @returns a temporary folder with the manual, as a build has it */
function copyToTemporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "todoke-manual-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyManual(root, folder);
  return folder;
}

test("the packed file has every folder of the manual, but no decision records", () => {
  const entries = readdirSync(join(copyToTemporaryFolder(), "docs"), { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  expect(folders.sort()).toEqual(["images", "recipes"]);
});

test("the packed file has the changelog, and Upgrading links to it", () => {
  const folder = copyToTemporaryFolder();
  const read = (page: string) => readFileSync(join(folder, page), "utf8");
  expect(read("CHANGELOG.md")).toContain("[Repairs](docs/repairs.md)");
  expect(read("docs/upgrading.md")).toContain("[the changelog](../CHANGELOG.md)");
});

test("in the packed file, each link of the manual leads to a file", () => {
  const folder = copyToTemporaryFolder();
  const targets = targetsIn(folder);
  expect(targets).toContain(join("docs", "limits.md"));
  expect(targets.filter((target) => !existsSync(join(folder, target)))).toEqual([]);
  const guarantees = readFileSync(join(folder, "docs/guarantees.md"), "utf8");
  expect(guarantees).toContain("kills (`packages/lab/test/kills.system.test.ts`)");
  expect(readFileSync(join(folder, "README.md"), "utf8")).toContain(
    "Contributing (`CONTRIBUTING.md`)",
  );
});

// That install has the pages unchanged, so the root manifest lists the files that they link to.
test("in an install from a git URL, each link of the manual leads to a file", () => {
  const { files }: { files: string[] } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  // npm always adds the READMEs.
  const shipped = globSync([...files, "README*.md"], { cwd: root });
  expect(shipped).toContain("CHANGELOG.md");
  const isInside = (folder: string, path: string) => !relative(folder, path).startsWith("..");
  const missing = targetsIn(root).filter(
    (target) => !shipped.some((one) => isInside(one, target) || isInside(target, one)),
  );
  expect(missing).toEqual([]);
});
