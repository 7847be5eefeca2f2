import type {
  Event,
  EventFilter,
  EventListFilter,
  EventState,
  ExpiresWithin,
} from "@todoke/operations/contract";
import { type ListFilter, parseListFilter, toQueryString } from "../../rows/list-filter.ts";

/** The filter of a list of recorded events, as it is in the URL. */
export interface Filter extends ListFilter {
  /** `pending` does not include the overdue events. */
  readonly state?: EventState | undefined;
  /** Only on the tab Sent. If it is set, `from` and `to` are times of sending. */
  readonly sent_by?: Event["sent_by"];
  /** Not on the tabs of unsent events, which never expire. */
  readonly expires_within?: ExpiresWithin | undefined;
}

const states = ["pending", "stale", "parked", "sent", "no_notification"] as const;
export const senders = ["consumer", "redelivery", "sweeper", "operator"] as const;
export const expiryRanges = ["hour", "day", "week"] as const;

/** Whether nothing is left to publish. */
export const isFinal = (state: EventState): state is "sent" | "no_notification" =>
  state === "sent" || state === "no_notification";

export const isUnsent = ({ state }: Filter): boolean => state !== undefined && !isFinal(state);

/** Whether the filter has a condition besides the state, which is its tab. */
export const isNarrowed = ({ state, ...conditions }: Filter): boolean =>
  Object.values(conditions).some(Boolean);

/** Ignores invalid values: a URL may be truncated or typed by hand. */
export function parseEventFilter(search: string): Filter {
  const params = new URLSearchParams(search);
  const sent_by = senders.find((sender) => sender === params.get("sent_by"));
  const state =
    states.find((candidate) => candidate === params.get("state")) ?? (sent_by && "sent");
  const expires_within = expiryRanges.find((range) => range === params.get("expires_within"));
  return {
    state,
    sent_by: state === "sent" ? sent_by : undefined,
    expires_within: isUnsent({ state }) ? undefined : expires_within,
    ...parseListFilter(search),
  };
}

/** @returns a URL with its parameters always in the same order: equal filters are equal URLs */
export const toEventListPath = (filter: Filter): string => {
  const { state, sent_by, expires_within, event_type, from, to } = filter;
  return `/events${toQueryString({ state, sent_by, expires_within, event_type, from, to })}`;
};

/** @returns the filter as a job takes it; undefined if a job cannot apply all of it */
export function toJobFilter(filter: Filter): EventFilter | undefined {
  const { sent_by, expires_within, ...others } = filter;
  return sent_by || expires_within ? undefined : { ...others, state: toApiState(filter) };
}

const toApiState = ({ state }: Filter) => (state === "pending" ? "on_time" : state);

/** The filter for the API's list and count. */
export function toEventQuery(filter: Filter): EventListFilter {
  const { from, to, ...others } = filter;
  // With `sent_by`, filter by the time of sending: the sweeper can send an event hours after it was
  // recorded.
  const times = filter.sent_by ? { sent_from: from, sent_to: to } : { from, to };
  return { ...others, state: toApiState(filter), ...times };
}
