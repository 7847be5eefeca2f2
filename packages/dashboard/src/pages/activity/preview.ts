// What the dialogs "Send again" and "Repeat handler" share: a selection of events, and the preview
// that says what a job would do with them.

import type { Event, EventFilter, JobPreview, JobPreviewBody } from "@todoke/operations/contract";
import { createMemo, createSignal, untrack } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createSteps } from "../../api/steps.ts";
import { keepDraft } from "../../state/drafts.ts";
import { DAY_MILLISECONDS } from "../../text/durations.ts";
import { parseDateTimeField, t, toDateTimeField } from "../../text/text.ts";
import { sumCounts } from "./jobs.tsx";

/**
 * The events that a dialog acts on. Without `event` and `events`, the dialog asks for times and
 * types.
 */
export interface Selection {
  /** Has no `state` if the event's inbox row has expired. */
  readonly event?: (Pick<Event, "event_id"> & Partial<Pick<Event, "state">>) | undefined;
  readonly events?: EventFilter | { event_ids: string[] };
  readonly subscriber?: string | undefined;
  /** How many are selected. For a filter, `read_at` is when the API counted. */
  readonly total?:
    | { readonly count: number; readonly capped?: boolean; readonly read_at?: string | undefined }
    | undefined;
}

export const toExactCount = (total: Selection["total"]): number | undefined =>
  total?.capped ? undefined : total?.count;

/**
 * Builds `confirmed` for a job's request. It limits a job with a filter to the events that the list
 * has counted.
 */
export const toConfirmedTotal = (total: Selection["total"]): JobPreviewBody["confirmed"] =>
  total?.read_at ? { at: total.read_at, count: toExactCount(total) } : undefined;

export type Range = ReturnType<typeof createRange>;

/** The start and the end of a range, as the texts of the dialog's fields. */
export type Times = Readonly<Record<"from" | "to", string>>;

interface Choices {
  readonly times: Times;
  readonly types: Map<string, boolean>;
}

/**
 * The times and types that the user chooses in the dialog.
 *
 * @param ticked which types are ticked at the start. `handled` leaves out those without a handler.
 */
export function createRange(ticked: "handled" | "none", initialTimes?: Times) {
  const openedAt = untrack(now);
  const yesterday = untrack(() =>
    toDateTimeField(new Date(openedAt - DAY_MILLISECONDS).toISOString()),
  );
  const start = initialTimes ?? { from: yesterday, to: "" };
  const kept = keepDraft(`range ${ticked}`, (): Choices | undefined =>
    times() === start && choices().size === 0 ? undefined : { times: times(), types: choices() },
  );
  const [times, setTimes] = createSignal(kept?.times ?? start);
  // The types that the user has ticked or unticked.
  const [choices, setChoices] = createSignal(kept?.types ?? new Map<string, boolean>());
  function filter() {
    // A field has no seconds, and "to 23:59" must not leave out the last minute of the day.
    const end = (Date.parse(parseDateTimeField(times().to) ?? "") || openedAt) + 59_999;
    return { from: parseDateTimeField(times().from), to: new Date(end).toISOString() };
  }
  return {
    times,
    setTimes,
    filter,
    hasType: (type: string, hasHandler: boolean) =>
      choices().get(type) ?? (ticked === "handled" && hasHandler),
    chooseType: (type: string, isOn: boolean) =>
      setChoices((before) => new Map(before).set(type, isOn)),
    /** @returns why no event can be in the range, or undefined if it is valid */
    findFault(): string | undefined {
      const { from = "", to } = filter();
      if (from <= to) return undefined;
      return t().events.filters[times().to ? "reversed" : "startsInFuture"];
    },
  };
}

export type Items = JobPreview["items"];

/**
 * Keeps the items without a subscriber. They say what the job itself does, and count each event
 * once.
 */
const filterJobItems = (items: Items): Items =>
  items.filter((item) => item.subscriber === undefined);

const collectTypes = (items: Items) => new Set(items.map((item) => item.event_type));

export type Preview = ReturnType<typeof createPreview>;

/** Reads all pages of a preview. Another request starts a new preview, and ends the old one. */
export function createPreview(options: {
  /** Undefined while the user has to choose something first. */
  readonly request: () => JobPreviewBody | undefined;
  /** Defined while the user can untick types. The preview has all types, so a tick needs no request. */
  readonly ticks: () => Range | undefined;
  readonly onAnswer?: (response: JobPreview) => void;
}) {
  const { request, ticks, onAnswer } = options;
  // Each item of a page counts the events of one type with one forecast: what the job or a
  // subscriber would do with them.
  const steps = createMemo(() => {
    const json = request();
    if (json === undefined) return undefined;
    return createSteps(async (cursor, signal) => {
      const step = { json: { ...json, cursor }, header: {} };
      const response = await sendRequest(api["job-preview"].$post(step, withAbortSignal(signal)));
      onAnswer?.(response);
      return response;
    });
  });
  const responses = () => steps()?.answers() ?? [];
  const first = () => responses()[0];
  /** All pages of the preview are read. */
  const isCounted = () => steps()?.state() === "done";
  const allItems = () => responses().flatMap((response) => response.items);
  const typesWithoutHandler = createMemo(() =>
    collectTypes(allItems().filter((item) => item.forecast === "no_handler")),
  );
  /** By the subscriber's last run. A deploy may have added the handler since, so the type is offered. */
  const lacksHandler = (type: string) => typesWithoutHandler().has(type);
  const isTicked = (type: string) => ticks()?.hasType(type, !lacksHandler(type)) ?? true;
  const items = () => allItems().filter((item) => isTicked(item.event_type));
  /**
   * The types that the user can tick. Types that the subscriber filters out are not offered,
   * because the job would store a result for each of their events.
   */
  function types(): string[] {
    const filtered = collectTypes(allItems().filter((item) => item.forecast === "filtered"));
    return ticks() ? [...collectTypes(allItems()).difference(filtered)].toSorted() : [];
  }
  return {
    steps,
    first,
    isCounted,
    items,
    types,
    isTicked,
    lacksHandler,
    /** The job would send events of a type that is not ticked. */
    hasMoreToTick: () =>
      allItems().some((item) => item.forecast === "sent" && !isTicked(item.event_type)),
    countOfType: (type: string) =>
      sumCounts(filterJobItems(allItems()).filter((item) => item.event_type === type)),
    countWith: (...forecasts: Items[number]["forecast"][]) =>
      sumCounts(items().filter(({ forecast }) => forecasts.includes(forecast))),
    formerSubscribers: () =>
      responses()
        .flatMap((response) => response.former_subscribers ?? [])
        .filter((former) => isTicked(former.event_type)),
    /** Limits a job to what the user has seen and ticked. */
    asShown(body: JobPreviewBody): JobPreviewBody {
      const job = { ...body };
      const event_types = types().filter(isTicked);
      const selected = items().filter((item) => !ticks() || event_types.includes(item.event_type));
      if (isCounted())
        job.confirmed = { at: first()?.at ?? "", count: sumCounts(filterJobItems(selected)) };
      if ("subscriber" in job && ticks()) job.events = { ...job.events, event_types };
      if (job.action === "subscriber.rerun" && job.confirmed) {
        const itemsToRerun = selected.filter(({ forecast }) => forecast === "sent");
        job.confirmed = {
          ...job.confirmed,
          event_types: [...new Set(itemsToRerun.map((item) => item.event_type))],
        };
      }
      return job;
    },
  };
}
