// What Send again and Repeat handler share: a selection of events, and the preview of the job for it.
import type { Event, EventFilter, JobPreview, JobPreviewBody } from "@todoke/operations/contract";
import { createMemo, createSignal } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { createSteps } from "../../api/steps.ts";
import { fromField, toField } from "../../text/text.ts";
import { countOf } from "./jobs.tsx";

/** Without `event` and `events`, the dialog asks for times and types. */
export interface Selection {
  /** Without a state if its inbox row has expired. */
  readonly event?: (Pick<Event, "event_id"> & Partial<Pick<Event, "state">>) | undefined;
  readonly events?: EventFilter | { event_ids: string[] };
  readonly subscriber?: string | undefined;
  /** How many are selected. For a filter, `read_at` is when the API counted. */
  readonly total?:
    | { readonly count: number; readonly capped?: boolean; readonly read_at?: string | undefined }
    | undefined;
}

export const exactCountOf = (total: Selection["total"]): number | undefined =>
  total?.capped ? undefined : total?.count;

/** Limits a filter to what the list has counted. */
export const confirmedOf = (total: Selection["total"]): JobPreviewBody["confirmed"] =>
  total?.read_at ? { at: total.read_at, count: exactCountOf(total) } : undefined;

const DAY_MILLISECONDS = 86_400_000;

export type Range = ReturnType<typeof createRange>;

/** As they stand in the dialog's fields. */
export type Times = Readonly<Record<"from" | "to", string>>;

/** The times and types that the user chooses in the dialog. @param ticked the types at the start */
export function createRange(ticked: "all" | "none", given?: Times) {
  const openedAt = now();
  const yesterday = toField(new Date(openedAt - DAY_MILLISECONDS).toISOString());
  const [times, setTimes] = createSignal(given ?? { from: yesterday, to: "" });
  const [toggled, setToggled] = createSignal(new Set<string>());
  return {
    times,
    setTimes,
    hasType: (type: string) => toggled().has(type) === (ticked === "none"),
    toggleType: (type: string) => setToggled(toggled().symmetricDifference(new Set([type]))),
    filter() {
      // A field has no seconds, and "to 23:59" must not leave out the last minute of the day.
      const end = (Date.parse(fromField(times().to) ?? "") || openedAt) + 59_999;
      return { from: fromField(times().from), to: new Date(end).toISOString() };
    },
  };
}

export type Items = JobPreview["items"];

/** Without a subscriber, an item says what the job does. These count each event once. */
const ofJob = (items: Items): Items => items.filter((one) => one.subscriber === undefined);

export type Preview = ReturnType<typeof createPreview>;

/** Reads all pages of a preview. Another request starts a new preview, and ends the old one. */
export function createPreview(options: {
  /** Undefined while the user has to choose something first. */
  readonly request: () => JobPreviewBody | undefined;
  /** Defined while the user can untick types. The preview has all types, so a tick needs no request. */
  readonly ticks: () => Range | undefined;
  readonly onAnswer?: (answer: JobPreview) => void;
}) {
  const { request, ticks, onAnswer } = options;
  const steps = createMemo(() => {
    const json = request();
    if (json === undefined) return undefined;
    return createSteps(async (cursor, signal) => {
      const step = { json: { ...json, cursor }, header: {} };
      const answer = await ask(api["job-preview"].$post(step, until(signal)));
      onAnswer?.(answer);
      return answer;
    });
  });
  const answers = () => steps()?.answers() ?? [];
  const first = () => answers()[0];
  const isCounted = () => steps()?.state() === "done";
  const found = () => answers().flatMap((answer) => answer.items);
  const isTicked = (type: string) => ticks()?.hasType(type) ?? true;
  const items = () => found().filter((one) => isTicked(one.event_type));
  /** The job leaves out what the subscriber does not take. It would store a result for each event. */
  function types(): string[] {
    const typesOf = (some: Items) => new Set(some.map((one) => one.event_type));
    const filtered = typesOf(found().filter((one) => one.forecast === "filtered"));
    return ticks() ? [...typesOf(found()).difference(filtered)].toSorted() : [];
  }
  return {
    steps,
    first,
    isCounted,
    items,
    types,
    countOfType: (type: string) => countOf(ofJob(found()).filter((one) => one.event_type === type)),
    countWith: (...forecasts: Items[number]["forecast"][]) =>
      countOf(items().filter(({ forecast }) => forecasts.includes(forecast))),
    formerSubscribers: () =>
      answers()
        .flatMap((answer) => answer.former_subscribers ?? [])
        .filter((one) => isTicked(one.event_type)),
    /** Limits a job to what the user has seen and ticked. */
    asShown(body: JobPreviewBody): JobPreviewBody {
      const job = { ...body };
      const event_types = types().filter(isTicked);
      const selected = items().filter((one) => !ticks() || event_types.includes(one.event_type));
      if (isCounted()) job.confirmed = { at: first()?.at ?? "", count: countOf(ofJob(selected)) };
      if ("subscriber" in job && ticks()) job.events = { ...job.events, event_types };
      if (job.action === "subscriber.rerun" && job.confirmed) {
        const running = selected.filter(({ forecast }) => forecast === "sent");
        job.confirmed = {
          ...job.confirmed,
          event_types: [...new Set(running.map((one) => one.event_type))],
        };
      }
      return job;
    },
  };
}
