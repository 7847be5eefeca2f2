import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe } from "vitest";
import { run, testInstall } from "./install-ways.ts";

const scratch = mkdtempSync(join(tmpdir(), "todoke-ways-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describe("npm install URL", () => testInstall("npm install URL", join(scratch, "url")));

describe("npm install FILE", () => {
  // Like an existing app, this one has libraries already. npm removes those that nothing needs.
  const reuse = "mkdir -p url/node_modules file; mv url/node_modules file";
  beforeAll(() =>
    run(scratch, `${reuse}; cd file/node_modules; rm -rf todoke .bin/todoke .package-lock.json`),
  );
  testInstall("npm install FILE", join(scratch, "file"));
});
