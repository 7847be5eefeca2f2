import { createMemo, createSignal, For, type JSX, Show } from "solid-js";
import { minute, moment, t } from "../text/text.ts";
import { Button } from "./button.tsx";
import { Panel } from "./panel.tsx";
import { Table } from "./table.tsx";

export interface Series {
  readonly label: string;
  readonly values: readonly number[];
  /** A colour of tokens.css. Each has its own dash pattern too. */
  readonly tone: 1 | 2 | 3 | 4 | 5 | 6 | "warn" | "bad";
}

interface ChartProps {
  readonly title: string;
  readonly note: string;
  /** Epoch milliseconds, ascending. */
  readonly times: readonly number[];
  /** How many of the last points are still being counted. */
  readonly unfinished?: number;
  /** The time axis, in epoch milliseconds. */
  readonly span: readonly [number, number];
  /** Epoch milliseconds. Each is a vertical line. */
  readonly deploys: readonly number[];
  readonly series: readonly Series[];
  readonly format: (value: number) => string;
  /** The possible distances between the marks of the y axis. */
  readonly steps: readonly number[];
}

/** Values for `steps`. */
export const COUNTS = [0, 1, 2, 3, 4, 5].flatMap((zeros) =>
  [1, 2, 5].map((one) => one * 10 ** zeros),
);
export const SECONDS = [
  ...[1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800],
  ...[3_600, 7_200, 14_400, 21_600, 43_200, 86_400, 604_800],
];

const stepFor = (range: number, steps: readonly number[], most: number): number =>
  steps.find((step) => range / step <= most) ?? range;

/** Lines over time, or the same figures as a table for screen readers. */
export function Chart(props: ChartProps): JSX.Element {
  const [asTable, setAsTable] = createSignal(false);
  return (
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
      <Show when={props.times.length > 0} fallback={<p class="quiet">{t().chart.nothing}</p>}>
        <Show when={asTable()} fallback={<Plot {...props} />}>
          <ChartTable {...props} />
        </Show>
      </Show>
    </Panel>
  );
}

function Plot(props: ChartProps): JSX.Element {
  /** Which point the pointer is at. */
  const [at, setAt] = createSignal<number>();
  /** An unfinished point is drawn only if it is a rise: a fall may be counts that are still missing. */
  const drawn = ({ values }: Series) => {
    const finished = values.length - (props.unfinished ?? 0);
    const rise = values.findLastIndex((value, index) => value > (values[index - 1] ?? 0));
    return values.slice(0, Math.max(finished, rise + 1));
  };
  const most = createMemo(() => Math.max(1, ...props.series.flatMap(drawn)));
  const step = () => stepFor(most(), props.steps, 4);
  const top = () => Math.ceil(most() / step()) * step();
  const marks = () => Array.from({ length: top() / step() + 1 }, (_, index) => index * step());
  const x = (time: number) => {
    const [from, to] = props.span;
    return Math.max(0, Math.min(100, ((time - from) / (to - from || 1)) * 100));
  };
  const y = (value: number) => 100 - (value / top()) * 100;
  const hours = () => {
    const [from, to] = props.span;
    const every = stepFor((to - from) / 1_000, SECONDS, 5) * 1_000;
    const first = Math.ceil(from / every) * every;
    return Array.from(
      { length: Math.floor((to - first) / every) + 1 },
      (_, i) => first + i * every,
    );
  };
  const line = (series: Series) =>
    drawn(series)
      .map((value, index) => `${index ? "L" : "M"}${x(props.times[index] ?? 0)} ${y(value)}`)
      .join("");
  function point({ clientX, currentTarget }: PointerEvent & { currentTarget: Element }): void {
    const { left, width } = currentTarget.getBoundingClientRect();
    const place = ((clientX - left) / width) * 100;
    const distances = props.times.map((time) => Math.abs(x(time) - place));
    setAt(distances.indexOf(Math.min(...distances)));
  }
  const summary = () =>
    props.series
      .map((series) => {
        const { label, values } = series;
        const last = drawn(series).at(-1) ?? 0;
        return t().chart.summary(label, props.format(last), props.format(Math.max(0, ...values)));
      })
      .join("; ");
  return (
    <figure class="plot">
      <div class="plot-field" role="img" aria-label={summary()}>
        <For each={marks()}>
          {(value) => (
            <span class="mark-y" style={{ "--at": `${y(value)}%` }}>
              {props.format(value)}
            </span>
          )}
        </For>
        <For each={hours()}>
          {(time) => (
            <span class="mark-x" style={{ "--at": `${x(time)}%` }}>
              {minute(time)}
            </span>
          )}
        </For>
        <svg
          viewBox="0 0 100 100"
          preserveAspectRatio="none"
          aria-hidden="true"
          onPointerMove={point}
          onPointerLeave={() => setAt(undefined)}
        >
          <For each={marks()}>{(value) => <path class="grid" d={`M0 ${y(value)}H100`} />}</For>
          <For each={props.deploys}>
            {(time) => <path class="line series-deploy" d={`M${x(time)} 0V100`} />}
          </For>
          <For each={props.series}>
            {(series) => <path class={`line series-${series.tone}`} d={line(series)} />}
          </For>
          <Show when={props.times[at() ?? -1]}>
            {(time) => <path class="grid" d={`M${x(time())} 0V100`} />}
          </Show>
        </svg>
      </div>
      <figcaption class="line legend">
        <For each={props.series}>
          {(series) => (
            <span class="legend-item">
              <svg viewBox="0 0 20 4" width="20" height="4" aria-hidden="true">
                <path class={`line series-${series.tone}`} d="M0 2H20" />
              </svg>
              {series.label}
              <Show when={at() !== undefined}>
                <strong>{props.format(series.values[at() ?? 0] ?? 0)}</strong>
              </Show>
            </span>
          )}
        </For>
        <Show when={props.deploys.length > 0}>
          <span class="legend-item">
            <svg viewBox="0 0 4 16" width="4" height="16" aria-hidden="true">
              <path class="line series-deploy" d="M2 0V16" />
            </svg>
            {t().chart.deploy(minute(Math.max(...props.deploys)))}
          </span>
        </Show>
        <Show when={props.times[at() ?? -1]}>
          {(time) => <span class="legend-time">{minute(time())}</span>}
        </Show>
      </figcaption>
    </figure>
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
                <Show when={index >= props.times.length - (props.unfinished ?? 0)}>
                  {" "}
                  <span class="quiet">{t().chart.unfinished}</span>
                </Show>
              </th>
              <For each={props.series}>
                {({ values }) => <td class="number">{props.format(values[index] ?? 0)}</td>}
              </For>
            </tr>
          )}
        </For>
      </Table>
    </div>
  );
}
