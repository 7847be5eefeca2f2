// What a clone needs on macOS and Windows, as far as another system can check it.
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { root } from "@todoke/testing/root";
import { expect, onTestFinished, test, vi } from "vitest";

async function createFolder(): Promise<string> {
  const { path, remove } = await createScratchDirectory();
  onTestFinished(remove);
  return path;
}

test("a test's folder has its real path, although macOS has it behind a link", async () => {
  const folder = await createFolder();
  mkdirSync(join(folder, "private"));
  symlinkSync(join(folder, "private"), join(folder, "link"), "junction");
  vi.stubEnv("TMPDIR", join(folder, "link"));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { path, remove } = await createScratchDirectory();
  expect(path).toBe(realpathSync(path));
  await remove();
});

// A download of the repository can be on a machine without git.
const hasGit = spawnSync("git", ["--version"]).status === 0;

test.runIf(hasGit)(
  "git for Windows checks out LF, and leaves frozen files as they are",
  async () => {
    const cwd = await createFolder();
    // The variables of a git hook would lead to the user's repository.
    const env = { PATH: process.env.PATH };
    const git = (...args: string[]) =>
      execFileSync("git", ["-c", "core.autocrlf=true", ...args], { cwd, env, stdio: "pipe" });
    const frozen = "packages/todoke/test/released/0.1/frozen";
    const files = { "page.md": "a\nb\n", [`${frozen}/events.csv`]: "a\r\nb\n" };
    mkdirSync(join(cwd, frozen), { recursive: true });
    cpSync(join(root, ".gitattributes"), join(cwd, ".gitattributes"));
    for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text);
    git("init");
    git("add", ".");
    for (const file of Object.keys(files)) rmSync(join(cwd, file));
    git("checkout", ".");
    for (const [file, text] of Object.entries(files))
      expect(readFileSync(join(cwd, file), "utf8")).toBe(text);
  },
);
