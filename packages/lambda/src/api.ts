import { join } from "node:path";
import { createAccess } from "@todoke/api/access";
import { createApi } from "@todoke/api/app";
import type { LogLine } from "@todoke/api/context";
import { createHost } from "@todoke/api/host";
import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import { readProbe } from "@todoke/core/telemetry/probe";
import { handle } from "hono/aws-lambda";
import { Resource } from "sst";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { createPage } from "./page.ts";
import { createQueueAge } from "./queue-age.ts";
import { reachAsOperator } from "./reach-component.ts";

const LEVELS = { info: "INFO", warn: "WARN", error: "ERROR" } as const;
const logRequest = ({ level, ...line }: LogLine) => log("api", LEVELS[level], "request", line);

/** The API's settings, as the component in packages/todoke writes them. */
interface Settings {
  readonly authentication: string;
  readonly component?: string;
  readonly jwt?: unknown;
  readonly readOnly?: boolean;
  /** The consumer's log group. */
  readonly logGroup?: string;
}
const settings: Settings = JSON.parse(Resource.ApiSettings.settings);
const { authentication: mode, component, jwt, readOnly = false, logGroup } = settings;
const { stage } = Resource.App;
const region = process.env.AWS_REGION;

const api = createApi({
  ...operations,
  access: createAccess({ mode, stage, jwt, tokens: Resource.OpsTokens.value }, Date.now),
  settings: {
    stage,
    component,
    readOnly,
    sweepIntervalSeconds: limits.sweepIntervalSeconds,
    logs: region && logGroup ? { region, group: logGroup } : undefined,
  },
  oldestMessage: createQueueAge(),
  log: logRequest,
  logFallback: (message, error) => void log("api", "WARN", message, { error: errorText(error) }),
});

const serve = handle(
  createHost(logRequest)
    .all("/api/*", ({ req, env }) => api.fetch(req.raw, env))
    // Deployed beside the bundle.
    .route("/", createPage(join(import.meta.dirname, "page"))),
);

/** The operations API and its page. Invalid settings make the function fail at its start. */
export const handler = async (...[event, context]: Parameters<typeof serve>) =>
  // Only a direct invocation can be a probe: a request's body is a text inside its event.
  readProbe(event) ? { reach: await reachAsOperator() } : serve(event, context);
