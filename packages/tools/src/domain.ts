// The example app (`@todoke/domain`) as the local system needs it. A clone of the repository may
// replace that package with its own.
import { createRequire } from "node:module";
import { resolve } from "node:path";
import * as demo from "@todoke/domain/demo";
import * as declared from "@todoke/domain/tables";
import type { App } from "@todoke/local/base/app";

interface TablesExports {
  readonly tables: typeof declared.tables;
  /** A domain need not name its subscriber. */
  readonly subscriberName?: string;
}

const { tables, subscriberName }: TablesExports = declared;

/** The file need not exist: a clone may have removed that function. */
export const resolveHandlerFile = (name: string): string =>
  resolve(import.meta.dirname, `../../functions/src/${name}.ts`);

/** The example without `infra/`: for tests, and for a configuration that cannot be loaded. */
export const domain = {
  consumer: { module: resolveHandlerFile("consumer") },
  sweeper: { module: createRequire(import.meta.url).resolve("@todoke/lambda/sweeper") },
  subscribers: {
    Subscriber: { module: resolveHandlerFile("subscriber"), shownAs: subscriberName },
  },
  tables,
  demo: { message: demo.demoMessage, malformed: demo.malformed },
} satisfies App;

interface DemoExports {
  readonly demoMessage: unknown;
  /** A domain need not have webhooks. */
  readonly demoWebhook?: (now: number) => object;
}

export const { demoWebhook }: DemoExports = demo;
