import { version } from "@todoke/core/base/version";
import {
  createWarnings,
  formatWarning,
  type ReportedWarning,
  type Warning,
  type Warnings,
} from "@todoke/core/diagnostics/warnings";

// Lines have the fields of Powertools' logger and obey its level variables. The library itself is
// not used: it adds to every cold start, and it writes each line with a system call of its own.

const LEVELS = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "CRITICAL", "SILENT"];
const { TODOKE_LOG_LEVEL, AWS_LAMBDA_LOG_LEVEL, POWERTOOLS_LOG_LEVEL, LOG_LEVEL } = process.env;
// The local system sets TODOKE_LOG_LEVEL, because it counts outcomes by their log lines.
const lowest = TODOKE_LOG_LEVEL || AWS_LAMBDA_LOG_LEVEL || POWERTOOLS_LOG_LEVEL || LOG_LEVEL;
const threshold = LEVELS.indexOf((lowest || "INFO").toUpperCase());

/** @returns one line of JSON with its line break, or "" if the level is switched off */
export function formatLogLine(
  service: string,
  level: "DEBUG" | "INFO" | "WARN" | "ERROR",
  message: string,
  fields: object,
): string {
  if (LEVELS.indexOf(level) < threshold) return "";
  const timestamp = new Date().toISOString();
  const xray_trace_id = process.env._X_AMZN_TRACE_ID?.match(/Root=([^;]+)/)?.[1];
  const line = { level, message, timestamp, service, version, xray_trace_id, ...fields };
  return `${JSON.stringify(line)}\n`;
}

/**
 * The fields that get a line past Lambda's application log level. Lambda treats a line without a
 * valid `level` and `timestamp` as INFO, and drops it if the function's level is higher.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/monitoring-cloudwatchlogs-log-level.html
 */
export function buildLogLevelFields(): { readonly level?: string; readonly timestamp?: string } {
  const level = AWS_LAMBDA_LOG_LEVEL?.toUpperCase() ?? "INFO";
  const dropsInfo = LEVELS.indexOf(level) > LEVELS.indexOf("INFO");
  return dropsInfo ? { level, timestamp: new Date().toISOString() } : {};
}

/**
 * Writes to stdout and not through `console`, whose lines Lambda would wrap in a JSON object of its
 * own.
 */
export function log(...line: Parameters<typeof formatLogLine>): void {
  process.stdout.write(formatLogLine(...line));
}

/**
 * Logs a function's definitions or handlers. The local system compares them.
 *
 * @param fields it is called when the function's module has been loaded
 */
export function logStart(service: string, fields: () => object): void {
  if (TODOKE_LOG_LEVEL) setImmediate(() => log(service, "DEBUG", "started", fields()));
}

const toWarningFields = ({ code, text }: ReportedWarning) => ({
  warning: text,
  warning_code: code,
});

/** The fields of an event's log line, from the details of its outcome. */
export function toLogFields(details: {
  readonly warning?: Warning;
  readonly [name: string]: unknown;
}): object {
  const { warning } = details;
  if (warning === undefined) return details;
  return { ...details, ...toWarningFields({ code: warning.code, text: formatWarning(warning) }) };
}

/** Logs each warning once in a function instance. */
export const createWarningLogger = (service: string): Warnings =>
  createWarnings((warning) => log(service, "WARN", "warning", toWarningFields(warning)));

/** Logs every warning, with its event. */
export const createEventWarningLogger =
  (service: string): Warnings =>
  (warning, { eventId, type } = {}) =>
    log(service, "WARN", "warning", toLogFields({ event_id: eventId, event_type: type, warning }));
