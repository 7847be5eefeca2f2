import { existsSync } from "node:fs";
import type { App } from "./app.ts";
import type { Json } from "./frozen.ts";

/** The JSON lines of `functions.log` in a state folder. */
export function logOf(app: App, state: string): Json[] {
  if (!existsSync(app.path(state, "functions.log"))) return [];
  return app
    .read(state, "functions.log")
    .split("\n")
    .flatMap((line) => {
      try {
        return [JSON.parse(line)];
      } catch {
        return [];
      }
    });
}
