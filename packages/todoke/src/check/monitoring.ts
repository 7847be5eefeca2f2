import { setTimeout as wait } from "node:timers/promises";
import type { SNSClient } from "@aws-sdk/client-sns";
import { errorText } from "@todoke/core/base/errors";
import { asObject } from "@todoke/core/base/object";
import { countSubscriptions } from "@todoke/operations/health/checks";
import { type Findings, failure, note, ok, toSentence, warning } from "./finding.ts";
import type { DeployedComponent } from "./stage.ts";

// The checks of `todoke check` for what operators use to watch a stage: its alarms and its
// dashboard.

/**
 * An unconfirmed address is only a warning: right after the first deploy, the confirmation mails
 * are still unread.
 */
export async function checkAlarms(
  { alarmTopic: topicArn, localLambda }: DeployedComponent,
  sns: SNSClient,
): Promise<Findings> {
  if (localLambda !== undefined) return [note("The local system has no alarms.")];
  if (topicArn === undefined) return [note("There are no alarms.", "For production, set onCall.")];
  const { confirmed, awaiting_confirmation } = await countSubscriptions({ sns, topicArn });
  return [
    awaiting_confirmation > 0 &&
      warning(
        `Unconfirmed addresses get no alarms: ${awaiting_confirmation}.`,
        "Open the confirmation link that SNS sent to each.",
      ),
    confirmed + awaiting_confirmation === 0 &&
      warning("The alarms have no recipient.", "Subscribe to their topic."),
    ok(`All subscriptions are confirmed: ${confirmed}.`),
  ];
}

const ATTEMPTS = 3;
const PAUSE_MILLISECONDS = 2_000;
const TIMEOUT_MILLISECONDS = 15_000;

/** Requests the page and a route that needs no token, as a browser would. */
export async function checkDashboard(url: string): Promise<Findings> {
  const base = url.replace(/\/$/, "");
  for (let attempt = 1; ; attempt += 1) {
    const fault =
      (await checkUrl(`${base}/api/v1/readyz`, '"status":"ok"')) ??
      (await checkUrl(`${base}/`, "<html"));
    if (fault === undefined) return [ok(`${url} answers.`)];
    if (attempt === ATTEMPTS) {
      return [failure(fault, "Check its domain and its router, and read the API's log.")];
    }
    await wait(PAUSE_MILLISECONDS);
  }
}

/** @returns what is wrong, or undefined if the response contains the expected text */
async function checkUrl(url: string, expected: string): Promise<string | undefined> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS) });
    const text = await response.text();
    if (!response.ok) return `${url} answers with status ${response.status}.`;
    return text.includes(expected) ? undefined : `${url} answers, but it is not the dashboard.`;
  } catch (error) {
    return `${url} does not answer. ${toSentence(errorText(asObject(error).cause ?? error))}`;
  }
}
