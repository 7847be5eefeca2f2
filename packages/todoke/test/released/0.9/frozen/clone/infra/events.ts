import { tables as definitions } from "@todoke/domain/tables";
import { Todoke } from "todoke/sst";
import { buildPage } from "./page.ts";
import { stage } from "./stage.ts";

/** The business tables that the domain declares. In production they cannot be deleted. */
export const tables = Object.entries(definitions).map(
  ([link, definition]) =>
    new sst.aws.Dynamo(link, { ...definition, deletionProtection: $app.protect }),
);

export const events = new Todoke("Events", {
  consumer: "packages/functions/src/consumer.handler",
  tables,
  onCall: stage.onCall ?? [],
  alerts: stage.alerts && { slack: new sst.Secret("AlertWebhook"), language: stage.alerts },
  dashboard: {
    page: buildPage(),
    // Personal stages have no CloudFront, which takes many minutes to create and remove.
    ...(!$app.protect && { router: false }),
  },
});
