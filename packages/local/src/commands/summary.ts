import { printable } from "@todoke/core/base/text";
import type { Account, SubscriberAccount } from "../system/ledger.ts";
import { formatRows, type Row } from "./terminal.ts";

/** The result of `--once`. `--json` prints it, so its field names are a public interface. */
export interface Summary extends Account {
  /** Messages of the input, times `--deliveries`. */
  readonly sent: number;
  /** Notifications on which a subscriber used up its attempts. */
  readonly undelivered: number;
  /** Those of them whose `once` has or may have committed its rows. Missing if there is none. */
  readonly undeliveredWithRows?: number;
  /** The mistakes that Todoke has found in the app's code. Missing if there is none. */
  readonly mistakes?: readonly string[];
  /** Timers that are not sent yet, also those of earlier runs. */
  readonly timersWaiting: number;
  /** When the first of them is due, in ISO 8601. */
  readonly nextTimerAt?: string;
  /** Processes of consumers and subscribers that were killed. */
  readonly crashes: number;
  /** The consumer's calls by operation, without receiving and deleting, which Lambda does. */
  readonly awsCalls: Readonly<Record<string, number>>;
  readonly seconds: number;
  /** Only for `npm start`, if it could not load `sst.config.ts`. */
  readonly configurationError?: string;
}

export const sum = (counts: readonly number[]): number =>
  counts.reduce((total, count) => total + count, 0);

/** Adds up the counts of all components. */
export function addAccounts(accounts: readonly Account[]): Account {
  type Count = {
    [Name in keyof Account]: Account[Name] extends number ? Name : never;
  }[keyof Account];
  const total = (name: Count) => sum(accounts.map((account) => account[name]));
  const byReason = new Map<string, number>();
  for (const [reason, count] of accounts.flatMap((account) => Object.entries(account.deadLetters)))
    byReason.set(reason, (byReason.get(reason) ?? 0) + count);
  return {
    recorded: total("recorded"),
    writtenTwice: total("writtenTwice"),
    announced: total("announced"),
    announcements: total("announcements"),
    withoutNotification: total("withoutNotification"),
    sentBySubscribers: total("sentBySubscribers"),
    sentByTimers: total("sentByTimers"),
    handled: total("handled"),
    handledTwice: total("handledTwice"),
    subscribers: Object.assign({}, ...accounts.map((account) => account.subscribers)),
    pending: total("pending"),
    parked: total("parked"),
    skipped: total("skipped"),
    superseded: total("superseded"),
    ignored: total("ignored"),
    rolledBack: total("rolledBack"),
    deadLetters: Object.fromEntries([...byReason].toSorted(([, a], [, b]) => b - a)),
    letters: total("letters"),
    redriven: total("redriven"),
    lost: total("lost"),
  };
}

/** The guarantees that the run did not keep, by their names in `docs/guarantees.md`. */
export function findBrokenGuarantees(summary: Summary): readonly string[] {
  const { writtenTwice, handledTwice, lost, pending, parked } = summary;
  return [
    ...(writtenTwice + handledTwice > 0 ? ["one effect"] : []),
    ...(lost + pending + parked > 0 ? ["no loss"] : []),
  ];
}

/** @param command how the user starts the dashboard */
export function formatSummary(summary: Summary, logFile: string, command: string): string {
  const { sent, recorded, writtenTwice, announced, announcements, handled, handledTwice } = summary;
  const { pending, parked, skipped, superseded, ignored, letters, redriven, crashes } = summary;
  const { withoutNotification, sentBySubscribers, undelivered, rolledBack } = summary;
  const { sentByTimers, timersWaiting, nextTimerAt } = summary;
  const subscribers = Object.entries(summary.subscribers);
  const formatExtra = (count: number, label: string) => (count > 0 ? `; ${count} ${label}` : "");
  const formatCounts = (counts: Readonly<Record<string, number>>) =>
    Object.entries(counts)
      .map(([name, count]) => `${name} ${count}`)
      .join(", ");
  const calls = sum(Object.values(summary.awsCalls));
  const table = formatRows([
    ["sent", formatCount(sent, "message") + formatExtra(sentBySubscribers, "more by subscribers")],
    ["recorded", `${formatCount(recorded, "event")}, ${writtenTwice} of them written twice`],
    [
      "published",
      `${formatCount(announced, "event")}, in ${formatCount(announcements, "notification")}${formatExtra(withoutNotification, "recorded without a notification")}`,
    ],
    subscribers.length > 0 && [
      "subscribers",
      `handled ${formatCount(handled, "notification")}, ${handledTwice} of them twice`,
    ],
    ...subscribers.map(toSubscriberRow),
    undelivered > 0 && [
      "undelivered",
      `${formatCount(undelivered, "notification")}, after a subscriber's last attempt or GiveUp${formatExtra(summary.undeliveredWithRows ?? 0, "with rows that are or may be committed")}`,
    ],
    sentByTimers + timersWaiting > 0 && [
      "timers",
      `${sentByTimers} sent, ${timersWaiting} waiting${nextTimerAt ? `; the next is due at ${nextTimerAt}` : ""}`,
    ],
    pending + parked > 0 && ["not published", `${pending} pending, ${parked} stopped`],
    skipped > 0 && ["duplicates", `${skipped} skipped`],
    superseded > 0 && ["superseded", `${formatCount(superseded, "event")}, by newer ones`],
    ignored > 0 && ["ignored", String(ignored)],
    rolledBack > 0 && [
      "rolled back",
      `${formatCount(rolledBack, "message")}, sent without a commit`,
    ],
    ["dead letters", letters === 0 ? "0" : `${letters}: ${formatCounts(summary.deadLetters)}`],
    redriven > 0 && ["redriven", `${formatCount(redriven, "dead letter")}, after the crashes`],
    ["lost", String(summary.lost)],
    crashes > 0 && ["crashes", `${formatCount(crashes, "process", "processes")} killed`],
    calls > 0 && [
      "AWS calls",
      `${formatCounts(summary.awsCalls)}; ${(calls / (sent + sentBySubscribers + sentByTimers)).toFixed(2)} per message`,
    ],
    ["time", `${summary.seconds} s`],
  ]);
  return `\n${table}\n\n${formatConclusion(summary, logFile, command)}\n`;
}

function toSubscriberRow([name, account]: [string, SubscriberAccount]): Row {
  const { handled, skipped, withoutHandler } = account;
  const types = printable(withoutHandler.join(", "), 200);
  return [
    "",
    `${name}: ${handled} handled, ${skipped} skipped${types && `; no handler for ${types}`}`,
  ];
}

export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

function describeResult({ recorded, announced, withoutNotification }: Summary): string {
  if (recorded === 0) return "No event was recorded.";
  if (withoutNotification === 0) return "Every recorded event was written once and published.";
  if (announced === 0) return "Every recorded event was written once. None has a notification.";
  return "Every recorded event was written once, and published if it has a notification.";
}

function formatConclusion(summary: Summary, logFile: string, command: string): string {
  const broken = findBrokenGuarantees(summary);
  if (broken.length > 0) {
    const advice =
      summary.lost > 0 ? " If you wrap the handler, await it and return its result." : "";
    return `Guarantees not kept: ${broken.join(", ")}. See ${logFile}.${advice}`;
  }
  if (summary.mistakes) return formatMistakes(summary.mistakes, command);
  const { recorded, skipped, letters, undelivered } = summary;
  return [
    describeResult(summary),
    ...(summary.configurationError === undefined
      ? []
      : ["But sst.config.ts was not loaded, so nothing that you have added in infra/ has run."]),
    ...(recorded === 0 && skipped > 0
      ? ["An earlier run recorded the duplicates; --fresh starts empty."]
      : []),
    ...(undelivered > 0 ? ["A subscriber did not handle every notification."] : []),
    ...(letters + undelivered > 0
      ? [`To see ${letters > 0 ? "the dead letters" : "which"} on the dashboard, run ${command}.`]
      : []),
  ].join(" ");
}

const MAX_MISTAKES = 10;

function formatMistakes(mistakes: readonly string[], command: string): string {
  const omitted = mistakes.length - MAX_MISTAKES;
  return [
    `Todoke has found ${formatCount(mistakes.length, "mistake")} in your app:`,
    ...mistakes.slice(0, MAX_MISTAKES).map((text) => `  ${printable(text, 600)}`),
    ...(omitted > 0 ? [`  and ${omitted} more`] : []),
    `To see the events on the dashboard, run ${command}.`,
  ].join("\n");
}
