import { inject, TestRunner } from "vitest";

/** Without a browser, counts every test as skipped and runs none of their hooks. */
export default class BrowserRunner extends TestRunner {
  onBeforeCollect(): void {
    // No name matches this pattern.
    if (!inject("chromium")) this.config.testNamePattern = /(?!)/;
  }
}
