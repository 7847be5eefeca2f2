import { defineConfig } from "vitest/config";

/** Unit tests. The browser tests are in `test`. */
export default defineConfig({
  // Solid's build for Node renders once, and is not reactive.
  ssr: { resolve: { conditions: ["browser"] } },
  test: {
    server: { deps: { inline: ["solid-js", "@solidjs/signals"] } },
    name: "dashboard",
    root: import.meta.dirname,
    include: ["src/**/*.test.ts"],
    // Must equal the root's value: Vitest requires that of projects that run together.
    maxWorkers: 4,
    testTimeout: 60_000,
  },
});
