import type { JSX } from "@solidjs/web";
import { createMemo, createSignal, For, Show } from "solid-js";
import { minute, moment, t } from "../text/text.ts";
import { Button } from "./button.tsx";
import { Panel } from "./panel.tsx";
import type { Tone } from "./pill.tsx";
import { Table } from "./table.tsx";

export interface Series {
  readonly label: string;
  /** One per period. Undefined: there was nothing to measure. */
  readonly values: readonly (number | undefined)[];
  readonly tone: Tone;
  /** Tells the series of one colour apart. */
  readonly fill: "solid" | "shaded" | "striped" | "hollow";
  /** The `stacked` series are drawn in front of the one `behind`, and the one `above` on top of all. */
  readonly place: "stacked" | "behind" | "above";
}

interface ChartProps {
  readonly title: string;
  readonly note: string;
  /** The start of each period, in epoch milliseconds, ascending. Each period is one bar. */
  readonly times: readonly number[];
  readonly periodMilliseconds: number;
  /** How many of the last periods are still being counted. */
  readonly unfinished?: number;
  /** Epoch milliseconds. Each is a mark on the time axis. */
  readonly deploys: readonly number[];
  readonly series: readonly Series[];
  /** Which figures the legend shows while the pointer is on no bar. */
  readonly legend: "total" | "latest";
  readonly format: (value: number) => string;
  /** The possible distances between the marks of the y axis. */
  readonly steps: readonly number[];
}

/** Values for `steps`. */
export const COUNTS = [0, 1, 2, 3, 4, 5].flatMap((zeros) =>
  [1, 2, 5].map((digit) => digit * 10 ** zeros),
);
const SECONDS = [
  ...[1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800],
  ...[3_600, 7_200, 14_400, 21_600, 43_200, 86_400, 604_800],
];
export const MILLISECONDS = [
  ...COUNTS.filter((count) => count < 1_000),
  ...SECONDS.map((seconds) => seconds * 1_000),
];

const chooseStep = (range: number, steps: readonly number[], maxSteps: number): number =>
  steps.find((step) => range / step <= maxSteps) ?? range;

const sumValues = (values: Series["values"]): number =>
  values.reduce((sum: number, value) => sum + (value ?? 0), 0);

const formatValue = (value: number | undefined, { format }: ChartProps): string =>
  value === undefined ? t().common.none : format(value);

const toFillClass = ({ tone, fill, place }: Series): string =>
  `fill fill-${fill} fill-${place} tone-${tone}`;

const isMeasured = (index: number, { series }: ChartProps): boolean =>
  series.some(({ values }) => values[index] !== undefined);

const isUnfinished = (index: number, { times, unfinished = 0 }: ChartProps): boolean =>
  index >= times.length - unfinished;

/** Bars over time, or the same figures as a table for screen readers. Without figures it is one line. */
export function Chart(props: ChartProps): JSX.Element {
  const [asTable, setAsTable] = createSignal(false);
  return (
    <Show
      when={props.series.some(({ values }) => sumValues(values) > 0)}
      fallback={<p class="quiet chart-none">{t().chart.nothing(props.title)}</p>}
    >
      <Panel
        title={props.title}
        note={props.note}
        flush={asTable()}
        actions={
          <Button
            small
            look="quiet"
            icon={asTable() ? "chart" : "table"}
            label={asTable() ? t().chart.asChart : t().chart.asTable}
            onPress={() => setAsTable(!asTable())}
          />
        }
      >
        <Show when={asTable()} fallback={<Plot {...props} />}>
          <ChartTable {...props} />
        </Show>
      </Panel>
    </Show>
  );
}

function Plot(props: ChartProps): JSX.Element {
  /** Which bar the pointer is on. */
  const [pointed, setPointed] = createSignal<number>();
  const sumAt = (place: Series["place"], index: number) =>
    sumValues(props.series.map((series) => (series.place === place ? series.values[index] : 0)));
  /** The height of a bar without the series above it. */
  const baseAt = (index: number) => Math.max(sumAt("stacked", index), sumAt("behind", index));
  const maxValue = createMemo(() =>
    Math.max(1, ...props.times.map((_, index) => baseAt(index) + sumAt("above", index))),
  );
  const step = createMemo(() => chooseStep(maxValue(), props.steps, 4));
  const top = createMemo(() => Math.ceil(maxValue() / step()) * step());
  const marks = () => Array.from({ length: top() / step() + 1 }, (_, index) => index * step());
  const from = () => props.times[0] ?? 0;
  const length = () => props.times.length * props.periodMilliseconds;
  const x = (time: number) => `${((time - from()) / length()) * 100}%`;
  const y = (value: number) => `${(value / top()) * 100}%`;
  const timeMarks = () => {
    const every = chooseStep(length() / 1_000, SECONDS, 4.5) * 1_000;
    const first = Math.ceil(from() / every) * every;
    return Array.from(
      { length: Math.ceil((from() + length() - first) / every) },
      (_, index) => first + index * every,
    );
  };
  function trackPointer({
    clientX,
    currentTarget,
  }: PointerEvent & { currentTarget: Element }): void {
    const { left, width } = currentTarget.getBoundingClientRect();
    const index = Math.floor(((clientX - left) / width) * props.times.length);
    setPointed(Math.max(0, Math.min(props.times.length - 1, index)));
  }
  const summary = () =>
    props.series
      .map(({ label, values }) => {
        const last = values.findLast((value) => value !== undefined);
        const highest = Math.max(...values.map((value) => value ?? 0));
        return t().chart.summary(label, formatValue(last, props), props.format(highest));
      })
      .join("; ");
  return (
    <figure class="plot">
      <div
        class="plot-field"
        role="img"
        aria-label={summary()}
        onPointerDown={trackPointer}
        onPointerMove={trackPointer}
        // On a touch screen, lifting the finger fires this event. The bar must stay chosen then.
        onPointerLeave={({ pointerType }) => pointerType === "touch" || setPointed(undefined)}
      >
        <For each={marks()}>
          {(value) => (
            <span class="mark-y" style={{ "--at": y(value) }}>
              <span>{props.format(value)}</span>
            </span>
          )}
        </For>
        <For each={props.times} keyed={false}>
          {(_, index) => (
            <div
              class={[
                "bar",
                {
                  "bar-pointed": pointed() === index,
                  "bar-unfinished": isUnfinished(index, props),
                },
              ]}
              style={{ "--base": y(baseAt(index)) }}
            >
              <For each={props.series} keyed={false}>
                {(series) => (
                  <Show when={series().values[index]}>
                    {(value) => (
                      <span class={toFillClass(series())} style={{ "--size": y(value()) }} />
                    )}
                  </Show>
                )}
              </For>
            </div>
          )}
        </For>
        <For each={timeMarks()}>
          {(time) => (
            <span class="mark-x" style={{ "--at": x(time) }}>
              {minute(time)}
            </span>
          )}
        </For>
        <For each={props.deploys}>
          {(time) => <span class="mark-deploy" style={{ "--at": x(time) }} />}
        </For>
      </div>
      <Legend {...props} pointed={pointed()} />
    </figure>
  );
}

function Legend(props: ChartProps & { pointed: number | undefined }): JSX.Element {
  const latest = () => props.times.findLastIndex((_, index) => isMeasured(index, props));
  /** The bar whose figures are shown. Undefined: all bars together. */
  const shown = () => props.pointed ?? (props.legend === "latest" ? latest() : undefined);
  const getShownValue = ({ values }: Series) => {
    const index = shown();
    return index === undefined ? sumValues(values) : values[index];
  };
  const period = () => {
    const index = shown();
    if (index === undefined) return t().chart.total;
    const time = minute(props.times[index] ?? 0);
    return isUnfinished(index, props) ? `${time} ${t().chart.unfinished}` : time;
  };
  return (
    <figcaption class="line legend">
      <span class="legend-period">{period()}</span>
      <For each={props.series} keyed={false}>
        {(series) => (
          <span class="legend-item">
            <span class={`swatch ${toFillClass(series())}`} />
            {series().label} <strong>{formatValue(getShownValue(series()), props)}</strong>
          </span>
        )}
      </For>
    </figcaption>
  );
}

/** Newest first. */
function ChartTable(props: ChartProps): JSX.Element {
  const rows = () => props.times.map((time, index) => ({ time, index })).reverse();
  return (
    <div class="chart-table">
      <Table
        label={props.title}
        columns={[t().chart.time, ...props.series.map(({ label }) => label)]}
        texts={1}
      >
        <For each={rows()}>
          {({ time, index }) => (
            <tr>
              <th scope="row">
                {moment(time)}
                <Show when={isUnfinished(index, props)}>
                  {" "}
                  <span class="quiet">{t().chart.unfinished}</span>
                </Show>
              </th>
              <For each={props.series}>
                {({ values }) => <td class="number">{formatValue(values[index], props)}</td>}
              </For>
            </tr>
          )}
        </For>
      </Table>
    </div>
  );
}
