import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildVersion } from "@todoke/local/build-version";
import { block, writeInto } from "@todoke/testing/manual";
import { INSTALL_MILLISECONDS, PNPM } from "@todoke/testing/shell";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run, testPnpmInstall } from "./install-ways.ts";

const scratch = mkdtempSync(join(tmpdir(), "todoke-ways-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describe("pnpm add URL", () => {
  testPnpmInstall("pnpm add URL", join(scratch, "url"));

  test("a changed source file gives the build another version", () => {
    const source = join(scratch, "url-source");
    const before = buildVersion(source);
    writeInto(source, "packages/core/src/base/batches.ts", "export {};");
    expect(buildVersion(source)).not.toBe(before);
  });
});

describe("pnpm add FILE", () => {
  const app = join(scratch, "file");
  testPnpmInstall("pnpm add FILE", app);

  describe("tryEvent passes silently in", () => {
    beforeAll(async () => {
      const runners = "vitest@5 jest@30 @jest/globals@30 expect@30 @babel/preset-typescript@7";
      await run(app, `${PNPM} add --ignore-scripts --prefer-offline -D ${runners}`);
      writeInto(app, "babel.config.json", '{ "presets": ["@babel/preset-typescript"] }');
      writeInto(app, "jest.config.json", '{ "extensionsToTreatAsEsm": [".ts"] }');
    }, INSTALL_MILLISECONDS);

    const jest =
      "node --experimental-vm-modules --disable-warning=ExperimentalWarning node_modules/jest/bin/jest.js";
    test.each([
      ["vitest", "node_modules/.bin/vitest run", 'import { expect, test } from "vitest";'],
      ["jest", jest, 'import { expect, test } from "@jest/globals";'],
      [
        "node:test",
        "node --test",
        'import { test } from "node:test"; import { expect } from "expect";',
      ],
    ])("%s", async (_, command, imports) => {
      const example = block("testing.md", "// src/events.test.ts");
      writeInto(app, "src/events.test.ts", example.replace(/^import .* from "vitest";/m, imports));
      writeInto(
        app,
        "src/zone.test.ts",
        `import "todoke/test"; ${imports}
        test("runs in UTC", () => expect(new Date(0).getHours()).toBe(0));`,
      );
      writeInto(
        app,
        "src/account.test.ts",
        `import "todoke/test"; ${imports}
        test("has a refusing endpoint", async () => {
          expect(process.env.AWS_ACCESS_KEY_ID).toBe("todoke-test");
          expect(await (await fetch(process.env.AWS_ENDPOINT_URL)).text()).toContain("AwsCallInTest");
        });`,
      );
      const output = await run(app, `TZ=Asia/Tokyo ${command}`);
      expect(output).toMatch(/[1-9] passed|pass [1-9]/);
      expect(output).not.toMatch(/warn|did not exit/i);
    });
  });
});
