import { createRequire } from "node:module";
import * as demo from "@todoke/domain/demo";
import * as declared from "@todoke/domain/tables";
import type { App } from "@todoke/local/base/app";

interface TablesExports {
  readonly tables: typeof declared.tables;
  /** A domain need not name its subscriber. */
  readonly subscriberName?: string;
}

const { tables, subscriberName }: TablesExports = declared;

const { resolve } = createRequire(import.meta.url);
const own = (name: string) => ({ module: resolve(`@todoke/functions/${name}`) });

/** This repository's app, as `infra` deploys it. */
export const domain = {
  consumer: own("consumer"),
  sweeper: own("sweeper"),
  subscribers: { Subscriber: { ...own("subscriber"), shownAs: subscriberName } },
  tables,
  demo: { message: demo.demoMessage, malformed: demo.malformed },
} satisfies App;

interface DemoExports {
  readonly demoMessage: unknown;
  /** A domain need not have webhooks. */
  readonly demoWebhook?: (now: number) => object;
}

export const { demoWebhook }: DemoExports = demo;
