// The subject is the key under which an open alert is stored: `ABOUT[ OWNER][#NAME][ VALUE]`, built
// from the cause's row in `causeTable`. Examples are `consumer#load order.placed` and
// `subscriber Mail#behind`. A stored subject can have only the part before the `#`.
//
// The row's `alert` gives `ABOUT` and `NAME`, and its `per` lists the fields of the cause that give
// `VALUE`. `OWNER` is a subscriber's name, or the id of a group of dead letters.

import type { Card } from "@todoke/i18n/format/cards";
import { type AlertRule, type CauseRow, causeTable } from "@todoke/operations/contract/causes";

/** @returns undefined if the cause gets no alert */
export function buildAlertSubject({
  cause,
  group,
}: Pick<Card, "cause" | "group">): string | undefined {
  const { alert } = causeTable[cause.code];
  if (alert === "never") return undefined;
  const { about, name, per = [] } = alert;
  // A card without a group only counts the groups for which the overview has no room.
  if (about === "group") return group && `group ${group.id}`;
  const start = cause.subscriber === undefined ? about : `${about} ${cause.subscriber}`;
  const details = [name, ...per.map((field) => cause[field])].filter(
    (detail) => detail !== undefined,
  );
  return details.length === 0 ? start : `${start}#${details.join(" ")}`;
}

/** The part before the `#`: `ABOUT[ OWNER]`. The subject of a group stays whole. */
const stripDetails = (subject: string): string =>
  subject.startsWith("group ") ? subject : subject.replace(/#.*/s, "");

export const isAboutSame = (a: string, b: string): boolean => stripDetails(a) === stripDetails(b);

interface Subject extends Pick<CauseRow, "part">, Pick<AlertRule, "endsWith"> {
  /** The subscriber's name or the group's id, if it is about one. */
  readonly owner: string;
  /** Undefined if it is not about one event type only. */
  readonly eventType: string | undefined;
  /**
   * The subject says only that work waits. Another cause may explain that later, and continue the
   * alert.
   */
  readonly isUnexplained: boolean;
}

const rules = Object.values(causeTable).flatMap(({ part, alert }) =>
  alert === "never" ? [] : { ...alert, part },
);

/** Parses a stored subject, and finds its row in `causeTable`. */
export function parseAlertSubject(subject: string): Subject {
  const withoutDetails = stripDetails(subject);
  const [about, owner = ""] = withoutDetails.split(/ (.*)/s);
  const [name, value = ""] = subject.slice(withoutDetails.length + 1).split(/ (.*)/s);
  const findRule = (wanted: string | undefined) =>
    rules.find((rule) => rule.about === about && rule.name === wanted);
  // Without a row for this `NAME`, the row for `ABOUT` that has no name is taken. If there is none
  // either, a later version of Todoke has stored the subject. This version cannot watch that cause,
  // so the defaults apply.
  const {
    part = "none",
    endsWith = "absence",
    isUnexplained = false,
    per = [],
  } = findRule(name) ?? findRule(undefined) ?? {};
  return {
    part: owner && about !== "group" ? "subscriber" : part,
    endsWith,
    owner,
    // `VALUE` is an event type if `per` lists exactly that field.
    eventType: (per.join() === "event_types" && value) || undefined,
    // A stored subject without a `#` also counts as unexplained.
    isUnexplained: isUnexplained || subject === withoutDetails,
  };
}
