import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleHandler } from "@todoke/local/lambda/bundle";
import { expect, onTestFinished, test } from "vitest";
import { installInto } from "./install.ts";

/** How Zod begins the same message in English, French and German. */
const TOO_SMALL = ["Too small: expected", "Trop petit", "Zu klein"];

function messagesIn(files: readonly string[]): string[] {
  const code = files.map((file) => readFileSync(file, "utf8")).join("\n");
  return TOO_SMALL.filter((message) => code.includes(message));
}

test("the packed file and the sweeper's bundle have Zod's messages only in English", async () => {
  const app = mkdtempSync(join(tmpdir(), "todoke-translations-"));
  onTestFinished(() => rmSync(app, { recursive: true }));
  const home = await installInto(app);
  expect(messagesIn(globSync(join(home, "**/*.js")))).toEqual(["Too small: expected"]);

  const entry = join(home, "functions/sweeper.js");
  const { file } = await bundleHandler({ entry, outDirectory: join(app, "sweeper") });
  expect(messagesIn([file])).toEqual(["Too small: expected"]);
  // Zod still has these words, so the checks above can find them.
  const locales = globSync(join(app, "node_modules/zod/v4/locales/*.js"));
  expect(messagesIn(locales)).toEqual(TOO_SMALL);
});
