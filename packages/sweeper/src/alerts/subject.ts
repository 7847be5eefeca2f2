// The subject under which an open alert is stored: `ABOUT[ OWNER][#NAME][ VALUE]`, from its cause's
// row. Examples are `consumer#load order.placed` and `subscriber Mail#behind`. Version 0.3 stored
// only what is before the `#`.

import type { Card } from "@todoke/i18n/format/cards";
import { type AlertRule, type CauseRow, causeTable } from "@todoke/operations/contract/causes";

/** @returns undefined for no alert */
export function subjectOf({ cause, group }: Pick<Card, "cause" | "group">): string | undefined {
  const { alert } = causeTable[cause.code];
  if (alert === "never") return undefined;
  const { about, name, per = [] } = alert;
  // A card without a group only counts the groups for which the overview has no room.
  if (about === "group") return group && `group ${group.id}`;
  const start = cause.subscriber === undefined ? about : `${about} ${cause.subscriber}`;
  const details = [name, ...per.map((field) => cause[field])].filter((one) => one !== undefined);
  return details.length === 0 ? start : `${start}#${details.join(" ")}`;
}

const startOf = (subject: string): string =>
  subject.startsWith("group ") ? subject : subject.replace(/#.*/s, "");

export const isAboutSame = (a: string, b: string): boolean => startOf(a) === startOf(b);

interface Subject extends Pick<CauseRow, "part">, Pick<AlertRule, "endsWith"> {
  /** The subscriber's name or the group's id, if it is about one. */
  readonly owner: string;
  /** Undefined if it is not about one event type only. */
  readonly eventType: string | undefined;
  readonly isUnexplained: boolean;
}

const rules = Object.values(causeTable).flatMap(({ part, alert }) =>
  alert === "never" ? [] : { ...alert, part },
);

/** Finds the row of a stored subject. */
export function readSubject(subject: string): Subject {
  const start = startOf(subject);
  const [about, owner = ""] = start.split(/ (.*)/s);
  const [name, value = ""] = subject.slice(start.length + 1).split(/ (.*)/s);
  const ruleNamed = (wanted: string | undefined) =>
    rules.find((rule) => rule.about === about && rule.name === wanted);
  // Only a later version can have stored a subject without a row. This one cannot watch its cause.
  const {
    part = "none",
    endsWith = "absence",
    isUnexplained = false,
    per = [],
  } = ruleNamed(name) ?? ruleNamed(undefined) ?? {};
  return {
    part: owner && about !== "group" ? "subscriber" : part,
    endsWith,
    owner,
    eventType: (per.join() === "event_types" && value) || undefined,
    isUnexplained: isUnexplained || subject === start,
  };
}
