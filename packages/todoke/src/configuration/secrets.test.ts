import "../test.ts";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Resource } from "sst";
import { expect, onTestFinished, test, vi } from "vitest";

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

const secretOf = (name: string): unknown => Reflect.get(Resource, name).value;
const lines = (names: string, value: string) =>
  [...names].map((name) => `SST_SECRET_${name}=${value}\n`).join("");

test("a secret comes from the shell, .env.test, .env.local or .env, or is its name", () => {
  enterApp({
    ".env.test": lines("AB", "test"),
    ".env.local": lines("ABC", "local"),
    ".env": lines("ABCD", '"two words"'),
  });
  vi.stubEnv("SST_SECRET_A", "shell");
  expect([..."ABCDE"].map(secretOf)).toEqual(["shell", "test", "local", "two words", "E"]);
});

test("other variables of the files stay out of the test's environment", () => {
  enterApp({ ".env": `${lines("A", "a")}SHOP_DATABASE=real\n` });
  expect([secretOf("A"), process.env.SHOP_DATABASE]).toEqual(["a", undefined]);
});

test("a folder with the name .env is skipped", () => {
  mkdirSync(join(enterApp({}), ".env"));
  expect(secretOf("A")).toBe("A");
});
