import { join } from "node:path";
import { domain } from "@todoke/tools/domain";
import { order, tables } from "../../../core/test/domain.ts";
import type { App } from "../../src/base/app.ts";

/** The tests' own app, so that they do not depend on the repository's domain. */
export const app = {
  consumer: { module: join(import.meta.dirname, "consumer.ts") },
  sweeper: domain.sweeper,
  subscribers: {},
  tables,
  demo: {
    message: (number, now) => ({
      body: JSON.stringify(order(`DEMO-${now.toString(36)}-${number}`)),
      group: "C-42",
    }),
    malformed: ({ body, group }) => ({ body: body.slice(0, -20), group }),
  },
} satisfies App;

const gifts = join(import.meta.dirname, "gifts.ts");

/** Its events use `load` and `NotYet`, and most have no notification. */
export const giftsApp = {
  ...app,
  consumer: { module: gifts, export: "consumer" },
  subscribers: { Opener: { module: gifts, export: "opener", timeoutSeconds: 900 } },
} satisfies App;
