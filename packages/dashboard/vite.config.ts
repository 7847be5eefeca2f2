import solid from "@solidjs/vite-plugin";
import { defineConfig } from "vite";

/** Builds into `dist`, or into the folder given with `--outDir`. */
export default defineConfig({
  root: import.meta.dirname,
  base: "/",
  plugins: [solid()],
  build: {
    target: ["chrome123", "firefox120", "safari17.5"],
    // The content security policy allows no inline script.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: true,
    // Makes the script a little smaller.
    rolldownOptions: { optimization: { inlineConst: { mode: "all", pass: 3 } } },
  },
});
