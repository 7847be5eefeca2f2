// A copy of this repository, in which the app's own files are those of a release.
import { cpSync, globSync, realpathSync, renameSync, rmSync } from "node:fs";
import { PNPM, shell } from "@todoke/testing/shell";
import { beforeAll, expect } from "vitest";
import { createClone } from "../../clone.ts";
import { type App, useFolder } from "./app.ts";
import { frozenPath } from "./frozen.ts";

const DOMAIN_MANIFEST = "packages/orders/package.json";

/** Users edit these, so they may keep their own when they merge a later version. */
export const OWN_FILES = [
  "sst.config.ts",
  "infra",
  DOMAIN_MANIFEST,
  "packages/orders/src",
  "packages/functions/src/*.ts",
  "packages/functions/src/slack",
];

/** Creates the clone before the tests of a file, and removes it after them. */
export function useClone(release: string): App {
  const clone = useFolder(release);
  const { folder, path, read } = clone;
  beforeAll(async () => {
    renameSync(await createClone(), folder);
    // With a link to this repository, the tests would run today's domain.
    for (const from of [".", "packages/functions"])
      expect(realpathSync(path(from, "node_modules/@todoke/domain"))).toBe(path("packages/orders"));
    const installed = read(DOMAIN_MANIFEST);
    for (const name of globSync(OWN_FILES, { cwd: folder }))
      rmSync(path(name), { recursive: true });
    cpSync(frozenPath(release, "clone"), folder, { recursive: true });
    // `npm start` would install too, but in CI it may not change the lockfile.
    if (read(DOMAIN_MANIFEST) !== installed)
      await shell(folder, `${PNPM} install --no-frozen-lockfile --prefer-offline`);
  });
  return clone;
}
