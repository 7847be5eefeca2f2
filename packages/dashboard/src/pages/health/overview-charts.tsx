import type { Metrics } from "@todoke/api/contract";
import { createMemo, type JSX } from "solid-js";
import { Chart, COUNTS, SECONDS, type Series } from "../../elements/chart.tsx";
import { duration, number, t } from "../../text/text.ts";

const PERIOD_MILLISECONDS = { minute: 60_000, hour: 3_600_000 } as const;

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
    deploys: props.metrics.deploys.map(({ at }) => Date.parse(at)),
  }));

  /** The highest sample of each period, so that no peak is missing. */
  function peaks<Sample>(
    samples: readonly Sample[],
    timeOf: (sample: Sample) => string,
    sizeOf: (sample: Sample) => number,
  ): (Sample | undefined)[] {
    const { times, periodMilliseconds } = axis();
    const startOf = (sample: Sample) =>
      Math.floor(Date.parse(timeOf(sample)) / periodMilliseconds) * periodMilliseconds;
    // A later entry of a map replaces an earlier one.
    const ascending = samples.toSorted((a, b) => sizeOf(a) - sizeOf(b));
    const highest = new Map(ascending.map((sample) => [startOf(sample), sample]));
    return times.map((time) => highest.get(time));
  }

  const oldest = createMemo((): Series[] => {
    const values = peaks(
      props.metrics.runs,
      (run) => run.started_at,
      (run) => run.oldest_pending_seconds,
    ).map((run) => run?.oldest_pending_seconds);
    return [{ label: words().oldest, values, fill: 1 }];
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
      <CountChart
        title={words().flow}
        counters={flow.filter(([name], index) => index < 2 || props.metrics.total[name] > 0)}
      />
      <CountChart title={words().failures} counters={failures} />
      <Chart
        {...axis()}
        title={words().backlog}
        note={words().peak[props.metrics.step]}
        series={oldest()}
        legend="latest"
        format={duration}
        steps={SECONDS}
      />
    </>
  );
}
