import { errorName } from "@todoke/core/base/errors";
import { findItems } from "@todoke/core/inbox/reads";
import { replaceRemembered, scanRemembered } from "@todoke/core/inbox/subscriber-items";
import { kinds } from "@todoke/core/ops/kinds";
import { queryOpsRows } from "@todoke/core/ops/store";
import { eventIdOf } from "@todoke/core/subscriber/key";
import { ERASED_RESULT } from "@todoke/core/subscriber/remember";
import { isDenied } from "@todoke/core/upgrades/old-role";
import type { OperationsContext } from "../base/context.ts";
import { inboxOf, unreadAsUnavailable } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import { listSubscriptions } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { readPair, writePair } from "./pair.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

// A subscriber's inbox holds the result of `remember` until the notification is handled.

/** `deployed` is from Ops. It also has a subscriber whose tags cannot be read, or whose subscription is gone. */
async function listInboxes(context: OperationsContext) {
  const [subscriptions, { rows }] = await Promise.all([
    listSubscriptions(context),
    queryOpsRows(kinds.subscriberInbox, context),
  ]);
  const deployed = rows.map(({ id }) => id);
  const tagged = subscriptions.flatMap(({ inbox }) => inbox ?? []);
  return { deployed, all: [...new Set([...deployed, ...tagged])].toSorted() };
}

/** @throws unless the error shows that the table holds nothing of this component */
function skipIfNotOurs(error: unknown, table: string, deployed: readonly string[]): undefined {
  if (errorName(error) === "ResourceNotFoundException") return;
  if (!isDenied(error)) throw error;
  // Subscribers of another component look like ours until that component is upgraded from 0.2.
  if (!deployed.includes(table)) return;
  const detail = `The search is incomplete: Todoke may not read the inbox ${table}. The API needs Scan on it, which a deploy grants.`;
  throw new ApiProblem("unavailable", { detail });
}

/** No key is this text: each has a slash. */
const START = "start";

/** Reads one megabyte of one inbox. */
export const searchRemembered: SearchStep = async (find, cursor, context) => {
  const { all, deployed } = await listInboxes(context);
  const [from, after] = cursor === undefined ? ["", START] : readPair(cursor);
  const [table, nextTable] = all.filter((name) => name >= from);
  if (table === undefined) return { items: [] };
  const afterKey = table === from && after !== START ? after : undefined;
  const page = await scanRemembered(inboxOf(context, table), afterKey).catch((error: unknown) =>
    skipIfNotOurs(error, table, deployed),
  );
  const items = (page?.items ?? []).flatMap((item): c.ContentHit | [] => {
    const text = item.remembered?.S;
    const excerpt = text === ERASED_RESULT ? undefined : find(text);
    if (excerpt === undefined) return [];
    const event_id = eventIdOf(item);
    return {
      kind: "remembered",
      id: writePair(table, item.event_id?.S ?? ""),
      event_id,
      excerpt,
      state: "unfinished",
      in_event_id: find(event_id) !== undefined,
    };
  });
  const lastKey = page?.lastKey?.event_id?.S;
  const next_cursor = lastKey
    ? writePair(table, lastKey)
    : nextTable && writePair(nextTable, START);
  return { items, next_cursor };
};

/** Replaces the result. If it were removed, the next delivery would repeat the paid call. */
export const planRemembered: PlanErasure = async ({ item, entry }, context) => {
  const [table, key] = readPair(item.id);
  if (!(await listInboxes(context)).all.includes(table)) return "not_found";
  const items = await findItems(inboxOf(context, table), [key]).catch(unreadAsUnavailable);
  const stored = items.get(key);
  if (stored?.remembered === undefined) return "not_found";
  if (stored.remembered.S === ERASED_RESULT) return "already_erased";
  if (!item.force) return "unfinished";
  return {
    entry: { ...entry, event_id: eventIdOf(stored), target: item.id },
    effects: [replaceRemembered(table, key, ERASED_RESULT)],
  };
};
