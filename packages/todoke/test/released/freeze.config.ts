// Runs a release's `freeze.ts`. No part of the tests does. README.md has the command.
import { defineConfig } from "vitest/config";
import { deploy } from "../../../../vitest.config.ts";

export default defineConfig({
  test: { ...deploy, include: ["packages/todoke/test/released/*/freeze.ts"], bail: 1 },
});
