import type { Metrics, Overview } from "@todoke/api/contract";
import { createEffect, createSignal, For, type JSX, on, Show } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { createPolled, type Polled } from "../../api/live.ts";
import { Chart, COUNTS, SECONDS, type Series } from "../../elements/chart.tsx";
import { ExportButton } from "../../elements/export.tsx";
import { Loaded } from "../../elements/loaded.tsx";
import { Figure, Figures, Panel } from "../../elements/panel.tsx";
import { Table } from "../../elements/table.tsx";
import { Segments } from "../../forms/fields.tsx";
import { age, countText, duration, milliseconds, number, t } from "../../text/text.ts";
import { ConsumerSwitch } from "./consumer-switch.tsx";

type Range = "hour" | "day";
const HOURS: Readonly<Record<Range, number>> = { hour: 1, day: 24 };

/** Polls the metrics of the chosen range. */
export function createMetrics() {
  const [range, setRange] = createSignal<Range>("hour");
  const metrics = createPolled(
    "metrics",
    (signal) => {
      const hours = HOURS[range()];
      const from = new Date(now() - hours * 3_600_000).toISOString();
      const step = hours > 1 ? "hour" : "minute";
      return ask(api.metrics.$get({ query: { from, step } }, until(signal)));
    },
    15,
  );
  createEffect(on(range, () => void metrics.ask(), { defer: true }));
  return { metrics, range, setRange };
}

const latencyText = (value: number | undefined): string =>
  value === undefined ? t().common.none : milliseconds(value);

/** Tiles, charts and latency. */
export function OverviewFigures(props: {
  overview: Overview;
  metrics: Polled<Metrics>;
  range: Range;
  onRange: (range: Range) => void;
}): JSX.Element {
  const backlog = () => props.overview.backlog;
  const queue = () => props.overview.event_queue;
  const letters = () => props.overview.dead_letters;
  const total = () => props.metrics.data?.total;
  const since = () => new URLSearchParams({ state: "sent", from: props.metrics.data?.from ?? "" });
  const of = (at: string | undefined) => at && t().overview.tiles.oldest(age(at));
  const latency = () => props.metrics.data?.latency;
  const notSent = () =>
    (["no_notification", "ignored"] as const)
      .flatMap((name) => {
        const count = total()?.[name];
        return count ? t().overview.tiles[name](number(count)) : [];
      })
      .join(" · ") || undefined;
  return (
    <>
      <Figures label={t().overview.tiles.label}>
        <Figure name={t().overview.tiles.queue} note={of(queue()?.oldest_at)} href="/events">
          <Show when={queue()} fallback={t().common.unknown}>
            {(known) => <>{number(known().waiting + known().in_flight)}</>}
          </Show>
        </Figure>
        <Figure
          name={t().overview.tiles.pending}
          note={of(backlog().oldest_at)}
          href="/events?state=pending"
        >
          {countText(backlog().pending)}
        </Figure>
        <Figure name={t().overview.tiles.stopped} href="/events?state=parked">
          {countText(backlog().parked)}
        </Figure>
        <Figure name={t().overview.tiles.letters} href="/dead-letters">
          <Show when={letters()} fallback={t().common.unknown}>
            {(known) => <>{number(known().count)}</>}
          </Show>
        </Figure>
        <Figure
          name={t().overview.tiles.sent[props.range]}
          note={notSent()}
          href={`/events?${since()}`}
        >
          <Show when={total()} fallback={t().common.none}>
            {(known) => <>{number(sentOf(known()))}</>}
          </Show>
        </Figure>
        <Figure
          name={t().overview.tiles.delay}
          note={t().overview.tiles.slowest(latencyText(latency()?.p95_ms))}
          href={`/events?${since()}`}
        >
          {latencyText(latency()?.p50_ms)}
        </Figure>
      </Figures>
      <div class="line chart-controls">
        <Segments
          label={t().overview.charts.range}
          value={props.range}
          options={[
            { value: "hour", label: t().overview.charts.hour },
            { value: "day", label: t().overview.charts.day },
          ]}
          onChange={props.onRange}
        />
        <Show when={props.overview.consumer?.state === "running"}>
          <ConsumerSwitch action="pause" />
        </Show>
      </div>
      <div class="charts">
        <Loaded of={props.metrics}>{(known) => <Charts metrics={known()} />}</Loaded>
      </div>
      <Show when={latency()?.count}>
        <LatencyTable rows={props.metrics.data?.latency_by_type ?? []} />
      </Show>
      <p class="quiet small">
        {t().overview.approximate}
        {t().overview.delays}
      </p>
    </>
  );
}

type Total = Metrics["total"];
const sentOf = (total: Total): number =>
  total.sent_consumer + total.sent_redelivery + total.sent_sweeper + total.sent_operator;

const flow = [
  ["recorded", 5],
  ["sent_consumer", 1],
  ["sent_redelivery", 2],
  ["sent_sweeper", 3],
  ["sent_operator", 4],
  ["no_notification", 6],
] as const satisfies readonly (readonly [keyof Total, Series["tone"]])[];

const failures = [
  ["dead_lettered", "bad"],
  ["given_back", "warn"],
  ["left_pending", 4],
] as const;

function Charts(props: { metrics: Metrics }): JSX.Element {
  const words = () => t().overview.charts;
  const points = () => props.metrics.points;
  const runs = () => props.metrics.runs;
  // All charts have the same time axis, so that they can be compared.
  const span = () => [Date.parse(props.metrics.from), Date.parse(props.metrics.to)] as const;
  const times = (ats: readonly string[]) => ats.map((at) => Date.parse(at));
  const deploys = () => times(props.metrics.deploys.map(({ at }) => at));
  const CountChart = (chart: {
    title: string;
    series: readonly (typeof flow | typeof failures)[number][];
  }) => (
    <Chart
      title={chart.title}
      note={words().per[props.metrics.step]}
      times={times(points().map(({ at }) => at))}
      unfinished={points().filter(({ unfinished }) => unfinished).length}
      span={span()}
      deploys={deploys()}
      series={chart.series.map(([name, tone]) => ({
        label: words()[name],
        values: points().map((one) => one[name]),
        tone,
      }))}
      format={number}
      steps={COUNTS}
    />
  );
  return (
    <>
      <CountChart
        title={words().flow}
        series={flow.filter(([name], index) => index < 2 || props.metrics.total[name] > 0)}
      />
      <CountChart title={words().failures} series={failures} />
      <Chart
        title={words().backlog}
        note={words().backlogNote}
        times={times(runs().map(({ started_at }) => started_at))}
        span={span()}
        series={[
          {
            label: words().oldest,
            values: runs().map(({ oldest_pending_seconds }) => oldest_pending_seconds),
            tone: 1,
          },
        ]}
        deploys={deploys()}
        format={duration}
        steps={SECONDS}
      />
    </>
  );
}

function LatencyTable(props: { rows: Metrics["latency_by_type"] }): JSX.Element {
  const words = () => t().overview.latency;
  return (
    <Panel
      title={words().title}
      note={words().note}
      flush
      actions={
        <ExportButton
          name="latency"
          columns={["event_type", "count", "p50_ms", "p95_ms", "p99_ms"]}
          load={async () => ({ items: props.rows })}
        />
      }
    >
      <Table
        label={words().title}
        columns={[words().type, words().events, words().median, "p95", "p99"]}
        texts={1}
      >
        <For each={props.rows}>
          {(row) => (
            <tr>
              <th scope="row">{row.event_type}</th>
              <td class="number">{number(row.count)}</td>
              <td class="number">{latencyText(row.p50_ms)}</td>
              <td class="number">{latencyText(row.p95_ms)}</td>
              <td class="number">{latencyText(row.p99_ms)}</td>
            </tr>
          )}
        </For>
      </Table>
    </Panel>
  );
}
