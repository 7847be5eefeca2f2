// The overview's problems in words. The page shows them, and the sweeper function sends them as alerts.

import type { Cause, Overview } from "@todoke/operations/contract";
import { causeTable } from "@todoke/operations/contract/causes";
import type { Card, Wording } from "./cards/card.ts";
import { consumerCards } from "./cards/consumer.ts";
import { formatCauseCount } from "./cards/count.ts";
import { isEmptyError } from "./cards/errors.ts";
import { buildCardFacts, type CardFacts } from "./cards/facts.ts";
import { groupCards } from "./cards/groups.ts";
import { intakeCards } from "./cards/intake.ts";
import { lostWorkCards } from "./cards/lost-work.ts";
import { publishingCards } from "./cards/publishing.ts";
import { subscriberCards } from "./cards/subscribers.ts";
import { taskCards } from "./cards/tasks.ts";
import { waitCards } from "./cards/waits.ts";
import type { Format } from "./format.ts";

export type { Card } from "./cards/card.ts";
export { buildRetryingPath } from "./cards/facts.ts";
export { buildTaskCard } from "./cards/tasks.ts";

function getRank({ code, severity }: Cause): number {
  const { rank, rankAsInfo = rank } = causeTable[code];
  return severity === "info" ? rankAsInfo : rank;
}

const PENDING_PATH = "/events?state=pending";

/** One card per cause, or per group of dead letters, in the order of their effect. */
export const buildCards = (overview: Overview, format: Format): Card[] =>
  overview.causes
    .toSorted((a, b) => getRank(a) - getRank(b))
    .map((cause) => buildCardFacts(cause, overview, format))
    .flatMap((facts) =>
      [describeCause(facts)].flat().map((wording) => ({
        cause: facts.cause,
        count: formatCauseCount(facts),
        effect: "",
        ...chooseShownError(facts, wording.title),
        notes: [],
        href: choosePage(facts.cause, overview),
        ...wording,
      })),
    );

/** The tab of the events that are not sent. The tab Pending lacks the overdue ones, which matter more. */
export const chooseUnsentPath = (overview: Overview | undefined): string =>
  overview?.backlog.stale.count ? "/events?state=stale" : PENDING_PATH;

function choosePage({ code }: Cause, overview: Overview): string {
  const { page } = causeTable[code];
  return page === PENDING_PATH ? chooseUnsentPath(overview) : page;
}

function chooseShownError(
  { cause, cards }: CardFacts,
  title: string,
): Pick<Card, "error" | "errorHint"> {
  if (isEmptyError(cause))
    return { error: undefined, errorHint: cards.errorHint(cause.error_function) };
  // A viewer's error can be cut down to "Postgres", which the title has said.
  return { error: title.includes(cause.error ?? "") ? undefined : cause.error };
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

function describeCause(facts: CardFacts): Wording | Wording[] {
  const { cause, format } = facts;
  if (hasDescriber(cause.code)) return describers[cause.code](facts);
  // Any other cause needs only its words. Without them, this does not compile.
  const { cards, since, subscriber, types } = facts;
  const count = format.number(cause.count ?? 0);
  return cards.byCause[cause.code]({ since, subscriber, types, count });
}
