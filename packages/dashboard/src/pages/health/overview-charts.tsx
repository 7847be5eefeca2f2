import type { Metrics } from "@todoke/api/contract";
import { createMemo, type JSX } from "solid-js";
import { Chart, COUNTS, SECONDS, type Series } from "../../elements/chart.tsx";
import { duration, number, t } from "../../text/text.ts";
import { firstDataAt, PERIOD_MILLISECONDS } from "./ranges.ts";

const queues = [
  ["consumer", 1],
  ["publishing", 4],
  ["subscribers", 3],
] as const;

const flow = [
  ["recorded", "behind"],
  ["sent_consumer", 1],
  ["sent_redelivery", 2],
  ["sent_sweeper", 3],
  ["sent_operator", 4],
  ["no_notification", 5],
] as const;

const failures = [
  ["dead_lettered", "bad"],
  ["given_back", "warn"],
  ["left_pending", 4],
] as const;

type Counter = (typeof flow | typeof failures)[number];

/** All charts have the same bars on the same time axis, so that they can be compared. */
export function OverviewCharts(props: { metrics: Metrics }): JSX.Element {
  const words = () => t().overview.charts;
  const points = () => props.metrics.points;
  const axis = createMemo(() => ({
    times: points().map(({ at }) => Date.parse(at)),
    periodMilliseconds: PERIOD_MILLISECONDS[props.metrics.step],
    since: firstDataAt(props.metrics),
    deploys: props.metrics.deploys.map(({ at }) => Date.parse(at)),
  }));

  /** The highest age in each period. Undefined if the sweeper did not run in it. */
  const oldest = createMemo(() => {
    const { times, periodMilliseconds } = axis();
    const ages = times.map((): number | undefined => undefined);
    for (const { started_at, oldest_pending_seconds } of props.metrics.runs) {
      const index = Math.floor((Date.parse(started_at) - (times[0] ?? 0)) / periodMilliseconds);
      if (index in ages) ages[index] = Math.max(ages[index] ?? 0, oldest_pending_seconds);
    }
    return ages;
  });

  const waiting = createMemo((): Series[] => {
    // The API answers zeros also for a period in which the sweeper took no sample.
    const samples = props.metrics.waiting.map((sample, index) =>
      oldest()[index] !== undefined || queues.some(([name]) => sample[name]) ? sample : undefined,
    );
    return queues.map(([name, fill]) => ({
      label: words().waitingIn[name],
      values: samples.map((sample) => sample?.[name]),
      fill,
    }));
  });

  function CountChart(chart: { title: string; counters: readonly Counter[] }): JSX.Element {
    const series = createMemo(() =>
      chart.counters.map(([name, fill]) => ({
        label: words()[name],
        values: points().map((point) => point[name]),
        fill,
      })),
    );
    return (
      <Chart
        {...axis()}
        title={chart.title}
        note={words().per[props.metrics.step]}
        unfinished={points().filter(({ unfinished }) => unfinished).length}
        series={series()}
        legend="total"
        format={number}
        steps={COUNTS}
      />
    );
  }

  return (
    <>
      <Chart
        {...axis()}
        title={words().waiting}
        note={words().peak[props.metrics.step]}
        series={waiting()}
        legend="latest"
        format={number}
        steps={COUNTS}
      />
      <CountChart
        title={words().flow}
        counters={flow.filter(([name], index) => index < 2 || props.metrics.total[name] > 0)}
      />
      <CountChart title={words().failures} counters={failures} />
      <Chart
        {...axis()}
        title={words().backlog}
        note={words().peak[props.metrics.step]}
        series={[{ label: words().oldest, values: oldest(), fill: 1 }]}
        legend="latest"
        format={duration}
        steps={SECONDS}
      />
    </>
  );
}
