import { formatCountName, type State } from "../components/states.tsx";
import { type ListFilter, toQueryString } from "./list-filter.ts";

/** The address of each tab of Events. */
const TABS = {
  retrying: ["/retrying", { reader: "consumer" }],
  letters: ["/dead-letters", {}],
  recorded: ["/events", {}],
  pending: ["/events", { state: "pending" }],
  stale: ["/events", { state: "stale" }],
  parked: ["/events", { state: "parked" }],
  sent: ["/events", { state: "sent" }],
  no_notification: ["/events", { state: "no_notification" }],
  subscribersRetrying: ["/retrying", { reader: "subscribers" }],
  undelivered: ["/dead-letters", { kind: "undelivered" }],
} as const;
export type Tab = keyof typeof TABS;

export function buildTabPath(tab: Tab, { event_type, from, to }: ListFilter = {}): string {
  const [path, tabParams] = TABS[tab];
  const type = path === "/retrying" ? { type: event_type } : { event_type };
  return path + toQueryString({ ...tabParams, ...type, from, to });
}

export function toTabState(tab: Tab): State {
  if (tab === "letters") return "dead_letter";
  return tab === "subscribersRetrying" ? "retrying" : tab;
}

export const formatTabName = (tab: Tab): string => formatCountName(toTabState(tab));
