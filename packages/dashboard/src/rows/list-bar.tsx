import type { JSX } from "@solidjs/web";
import { createMemo, createSignal, For, Show } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../api/client.ts";
import { createPolled } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { Select, TextField } from "../forms/fields.tsx";
import { HOUR_MILLISECONDS } from "../text/durations.ts";
import { moment, parseDateTimeField, t, toDateTimeField, zoneName } from "../text/text.ts";
import type { ListFilter } from "./list-filter.ts";

interface FilterProps {
  readonly filter: ListFilter;
  /** Gets only the conditions that change. Undefined removes one. */
  readonly onChange: (changes: ListFilter) => void;
}

/** @returns undefined if the period has neither a start nor an end */
export function formatPeriod(period: Pick<ListFilter, "from" | "to">): string | undefined {
  const [from, to] = [period.from, period.to].map((at) => at && moment(at));
  const { since, until } = t().events.filters;
  if (from && to) return `${from} – ${to}`;
  return from ? since(from) : to && until(to);
}

const isReversed = ({ from, to }: ListFilter): boolean =>
  from !== undefined && to !== undefined && from > to;

/**
 * The bar above each tab's list: type, time, the tab's own filters, its total and its export. On a
 * phone, the fields are folded, and the values of those that are set take their place.
 */
export function ListBar(
  props: FilterProps & {
    /** Which time of an event the filter compares. */
    timeLabel: string;
    /** The path of the list without its filter. Undefined if no filter is set. */
    unfiltered: string | undefined;
    total: JSX.Element;
    actions: JSX.Element;
    /** The tab's own fields. */
    children?: JSX.Element;
    /** The values of those fields in words, if they are set. */
    values: readonly (string | false | undefined)[];
  },
): JSX.Element {
  const words = () => t().events.filters;
  const [isOpen, setOpen] = createSignal(false);
  const values = () =>
    [props.filter.event_type, formatPeriod(props.filter), ...props.values].filter(Boolean);
  return (
    <section class={["list-bar", { folded: !isOpen() }]} aria-label={words().label}>
      <div class="list-fold">
        <Button small icon="next" expanded={isOpen()} onPress={() => setOpen(!isOpen())}>
          {words().label}
        </Button>
        <Show when={!isOpen()}>
          <For each={values()}>{(value) => <span>{value}</span>}</For>
        </Show>
      </div>
      <div class="list-filters">
        <TypeField filter={props.filter} onChange={props.onChange} />
        <TimeFields label={props.timeLabel} filter={props.filter} onChange={props.onChange} />
        {props.children}
      </div>
      <div class="list-total">
        <p>
          {/* The counts in the tabs ignore the filter, so this total is labelled as filtered. */}
          <Show when={props.unfiltered}>
            <small>{words().filtered} </small>
          </Show>
          {props.total}
        </p>
        <Show when={props.unfiltered}>
          <a class="button button-quiet button-small" href={props.unfiltered}>
            {words().clear}
          </a>
        </Show>
        {props.actions}
      </div>
      <Show when={isReversed(props.filter)}>
        <p class="caution list-fault" role="alert">
          {words().reversed}
        </p>
      </Show>
    </section>
  );
}

function TypeField(props: FilterProps): JSX.Element {
  // The suggestions cost a read of 100 rows, so they are read only after the field gets the focus.
  const [isUsed, setUsed] = createSignal(false);
  const types = createMemo(() =>
    isUsed()
      ? createPolled(
          "event types",
          (signal) => sendRequest(api["event-types"].$get({}, withAbortSignal(signal))),
          "once",
        )
      : undefined,
  );
  return (
    <div class="list-type" onFocusIn={() => setUsed(true)}>
      <TextField
        label={t().events.columns.event_type}
        placeholder={t().events.filters.all}
        options={types()?.data?.event_types ?? []}
        value={props.filter.event_type ?? ""}
        onChange={(text) => props.onChange({ event_type: text.trim() || undefined })}
      />
    </div>
  );
}

const RANGE_HOURS = { hour: 1, day: 24, week: 7 * 24 } as const;
const RANGES = ["any", "hour", "day", "week", "custom"] as const;

/** A range such as "Last hour" becomes a fixed time, so that a link shows the same events later. */
function TimeFields(props: FilterProps & { label: string }): JSX.Element {
  const words = () => t().events.filters;
  const [isCustom, setCustom] = createSignal(false);
  const chosen = () => (isCustom() ? undefined : formatPeriod(props.filter));
  function chooseRange(range: (typeof RANGES)[number] | "chosen"): void {
    setCustom(range === "custom");
    if (range === "custom" || range === "chosen") return;
    const from =
      range === "any" ? undefined : new Date(now() - RANGE_HOURS[range] * HOUR_MILLISECONDS);
    props.onChange({ from: from?.toISOString(), to: undefined });
  }
  const renderTimeField = (name: "from" | "to") => (
    <TextField
      label={words().bounds[name]}
      type="datetime-local"
      value={toDateTimeField(props.filter[name])}
      onChange={(text) => {
        const at = parseDateTimeField(text);
        // A field has no seconds, and "to 23:59" must not leave out the last minute of the day.
        props.onChange({ [name]: name === "to" ? at?.replace("00.000Z", "59.999Z") : at });
      }}
    />
  );
  return (
    <>
      <Select
        label={props.label}
        value={isCustom() ? "custom" : chosen() ? "chosen" : "any"}
        options={[
          ...(chosen() ? [{ value: "chosen", label: chosen() ?? "" } as const] : []),
          ...RANGES.map((value) => ({ value, label: words().ranges[value] })),
        ]}
        onChange={chooseRange}
      />
      <Show when={isCustom()}>
        {renderTimeField("from")}
        {renderTimeField("to")}
        <span class="quiet">{words().zone(zoneName())}</span>
      </Show>
    </>
  );
}
