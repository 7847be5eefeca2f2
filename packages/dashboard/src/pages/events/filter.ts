import type { Event, EventFilter, EventListFilter, EventState } from "@todoke/operations/contract";
import { type ListFilter, parseListFilter, toQueryString } from "../../rows/list-filter.ts";

/** The filter of a list of recorded events, as it is in the URL. */
export interface Filter extends ListFilter {
  /** `pending` does not include the overdue events. */
  readonly state?: EventState | undefined;
  /** Only on the tab Sent. If it is set, `from` and `to` are times of sending. */
  readonly sent_by?: Event["sent_by"];
}

const states = ["pending", "stale", "parked", "sent", "no_notification"] as const;
export const senders = ["consumer", "redelivery", "sweeper", "operator"] as const;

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
  return { state, sent_by: state === "sent" ? sent_by : undefined, ...parseListFilter(search) };
}

/** @returns a URL with its parameters always in the same order: equal filters are equal URLs */
export const toEventListPath = ({ state, sent_by, event_type, from, to }: Filter): string =>
  `/events${toQueryString({ state, sent_by, event_type, from, to })}`;

/** @returns the filter as a job takes it; undefined if a job cannot apply all of it */
export function toJobFilter({ state, sent_by, ...others }: Filter): EventFilter | undefined {
  return sent_by ? undefined : { ...others, state: state === "pending" ? "on_time" : state };
}

/** The filter for the API's list and count. */
export function toEventQuery(filter: Filter): EventListFilter {
  const { sent_by, event_type, from, to } = filter;
  // With `sent_by`, filter by the time of sending: the sweeper can send an event hours after it was
  // recorded.
  return (
    toJobFilter(filter) ?? { state: "sent", sent_by, event_type, sent_from: from, sent_to: to }
  );
}
