// The overview's problems in words. The page shows them, and the sweeper function sends them as alerts.

import type { Cause, Overview } from "@todoke/api/contract";
import { causeTable, shortError } from "@todoke/api/contract/causes";
import type { Card, Wording } from "./cards/card.ts";
import { consumerCards } from "./cards/consumer.ts";
import { factsOf } from "./cards/facts.ts";
import { groupCards } from "./cards/groups.ts";
import { intakeCards } from "./cards/intake.ts";
import { lostWorkCards } from "./cards/lost-work.ts";
import { publishingCards } from "./cards/publishing.ts";
import { subscriberCards } from "./cards/subscribers.ts";
import { taskCards } from "./cards/tasks.ts";
import { waitCards } from "./cards/waits.ts";
import type { Format } from "./format.ts";

export type { Card } from "./cards/card.ts";
export { retryingPath } from "./cards/facts.ts";

function rankOf({ code, severity }: Cause): number {
  const { rank, rankAsInfo = rank } = causeTable[code];
  return severity === "info" ? rankAsInfo : rank;
}

const PENDING_PATH = "/events?state=pending";

/** One card per cause, or per group of dead letters, in the order of their effect. */
export const cardsOf = (overview: Overview, format: Format): Card[] =>
  overview.causes
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .flatMap((cause) =>
      [describe(cause, overview, format)].flat().map((wording) => ({
        cause,
        effect: "",
        error: addsToTitle(cause, wording.title) ? cause.error : undefined,
        notes: [],
        href: pageOf(cause, overview),
        ...wording,
      })),
    );

/** The tab of the events that are not sent. The tab Pending lacks the overdue ones, which matter more. */
export const unsentPath = (overview: Overview | undefined): string =>
  overview?.backlog.stale.count ? "/events?state=stale" : PENDING_PATH;

function pageOf({ code }: Cause, overview: Overview): string {
  const { page } = causeTable[code];
  return page === PENDING_PATH ? unsentPath(overview) : page;
}

/** A viewer's error can be cut down to "Postgres", which the title has said, or to no class at all. */
function addsToTitle(cause: Cause, title: string): boolean {
  const { error, error_class = "Error" } = cause;
  if (error === undefined || title.includes(error)) return false;
  const isOnlyClass = error === error_class || error === shortError(cause);
  return !isOnlyClass || error_class !== "Error";
}

const describers = {
  ...consumerCards,
  ...waitCards,
  ...intakeCards,
  ...lostWorkCards,
  ...publishingCards,
  ...subscriberCards,
  ...groupCards,
  ...taskCards,
};

const hasDescriber = (code: Cause["code"]): code is keyof typeof describers => code in describers;

function describe(cause: Cause, overview: Overview, format: Format): Wording | Wording[] {
  const facts = factsOf(cause, overview, format);
  if (hasDescriber(cause.code)) return describers[cause.code](facts);
  // Any other cause needs only its words. Without them, this does not compile.
  const { cards, since, subscriber, types } = facts;
  const count = format.number(cause.count ?? 0);
  return cards.byCause[cause.code]({ since, subscriber, types, count });
}
