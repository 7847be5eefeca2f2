import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { findSecret, findTestSecret } from "./secrets.ts";

/** Creates an app, and runs the test in the folder of one of its packages. */
function enterApp(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), "todoke-secrets-"));
  const folder = join(root, "packages", "core");
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries({ "sst.config.ts": "", ...files }))
    writeFileSync(join(root, name), text);
  const cwd = vi.spyOn(process, "cwd").mockReturnValue(folder);
  onTestFinished(() => {
    cwd.mockRestore();
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  return root;
}

const lines = (names: string, value: string) =>
  [...names].map((name) => `SST_SECRET_${name}=${value}\n`).join("");

const FILES = {
  ".env.test": lines("AB", "test"),
  ".env.local": lines("ABC", "local"),
  ".env": lines("ABCD", '"two words"'),
};

test("a stage's secret comes from the shell, the stage's file, .env.local or .env", () => {
  enterApp(FILES);
  vi.stubEnv("SST_SECRET_A", "shell");
  const secrets = [..."ABCDE"].map((name) => findSecret(name, "test"));
  expect(secrets).toEqual(["shell", "test", "local", "two words", undefined]);
});

test("a test's secret comes only from the shell or .env.test", () => {
  enterApp(FILES);
  vi.stubEnv("SST_SECRET_A", "shell");
  expect([..."ABCD"].map(findTestSecret)).toEqual(["shell", "test", undefined, undefined]);
});

test("other variables of the file stay out of the test's environment", () => {
  enterApp({ ".env.test": `${lines("A", "a")}SHOP_DATABASE=real\n` });
  expect([findTestSecret("A"), process.env.SHOP_DATABASE]).toEqual(["a", undefined]);
});

test("a folder with the name .env is skipped", () => {
  mkdirSync(join(enterApp({}), ".env"));
  expect(findSecret("A", "local")).toBeUndefined();
});
