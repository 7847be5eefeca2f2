// The table of releases in docs/upgrading.md. This needs the git history.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { shell } from "@todoke/testing/shell";
import { expect, test } from "vitest";
import { commitOf, hasRelease, releases } from "./release.ts";

test.runIf(process.env.CI || hasRelease("0.2")).each(releases)(
  "release %s has its version in its commit, and is frozen",
  async (release) => {
    const manifest = await shell(root, `git show ${commitOf(release)}:package.json`);
    expect(JSON.parse(manifest).version).toBe(`${release}.0`);
    expect(existsSync(join(import.meta.dirname, "released", release, "frozen"))).toBe(true);
  },
);
