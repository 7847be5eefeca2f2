import { resolve } from "node:path";
import { buildPage } from "@todoke/tools/build-page";
import type { TestProject } from "vitest/node";
import { findChromium, noBrowser } from "./chromium.ts";

declare module "vitest" {
  export interface ProvidedContext {
    /** The folder of the built page. */
    readonly page: string;
    /** The browser's executable. If it is empty, `runner.ts` skips every test. */
    readonly chromium: string;
  }
}

/** Finds a browser and builds the page, once for all browser tests. */
export default async function setup(project: TestProject): Promise<void> {
  const chromium = (await findChromium()) ?? "";
  if (!chromium) process.stderr.write(`The browser tests are skipped. ${noBrowser(process.env)}\n`);
  project.provide("chromium", chromium);
  project.provide("page", chromium && (await buildPage(resolve(".todoke/dashboard"))));
}
