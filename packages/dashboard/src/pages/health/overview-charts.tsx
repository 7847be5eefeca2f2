import type { Metrics } from "@todoke/operations/contract";
import { createMemo, type JSX, Show } from "solid-js";
import { Chart, COUNTS, MILLISECONDS } from "../../components/chart.tsx";
import { Loaded } from "../../components/loaded.tsx";
import { Segments } from "../../forms/fields.tsx";
import { milliseconds, moment, number, t } from "../../text/text.ts";
import { type createMetrics, PERIOD_MILLISECONDS, RANGES } from "./ranges.ts";

/**
 * The series of the chart of counts: a metric's name and its fill. A number is a shade, and
 * `behind` is drawn behind the stacked series.
 */
const flowSeries = [
  ["recorded", "behind"],
  ["sent_consumer", 1],
  ["sent_redelivery", 2],
  ["sent_sweeper", 3],
  ["sent_operator", 4],
  ["no_notification", 5],
  ["dead_lettered", "bad"],
] as const;

const delaySeries = [
  ["p95_ms", "behind"],
  ["p50_ms", 1],
] as const;

/** The overview's two charts, and their time range. */
export function OverviewCharts(props: ReturnType<typeof createMetrics>): JSX.Element {
  const words = () => t().overview.charts;
  return (
    <>
      <div class="line chart-controls">
        <h2>{t().pipeline.traffic}</h2>
        <Show when={props.metrics.data?.deploys[0]}>
          {(last) => (
            <p class="legend legend-item">
              <span class="mark-deploy" />
              {t().chart.deploy(moment(last().at))}
            </p>
          )}
        </Show>
        <Segments
          label={words().range}
          value={props.range()}
          options={RANGES.map((value) => ({ value, label: words().ranges[value] }))}
          onChange={props.setRange}
        />
      </div>
      <div class="charts">
        <Loaded of={props.metrics}>{(metrics) => <Charts metrics={metrics()} />}</Loaded>
      </div>
      <p class="quiet small">
        {t().overview.approximate}
        {t().overview.delays}
      </p>
    </>
  );
}

/** Both charts have the same bars on the same time axis, so that they can be compared. */
function Charts(props: { metrics: Metrics }): JSX.Element {
  const words = () => t().overview.charts;
  const points = () => props.metrics.points;
  const axis = createMemo(() => ({
    times: points().map(({ at }) => Date.parse(at)),
    periodMilliseconds: PERIOD_MILLISECONDS[props.metrics.step],
    unfinished: points().filter(({ unfinished }) => unfinished).length,
    deploys: props.metrics.deploys.map(({ at }) => Date.parse(at)),
  }));
  const toSeries = ([name, fill]: (typeof flowSeries | typeof delaySeries)[number]) => ({
    label: words()[name],
    values: points().map((point) => point[name]),
    fill,
  });
  // The first two series are shown even without events.
  const counts = createMemo(() =>
    flowSeries.filter(([name], index) => index < 2 || props.metrics.total[name] > 0).map(toSeries),
  );
  const times = createMemo(() => delaySeries.map(toSeries));
  return (
    <>
      <Chart
        {...axis()}
        title={words().flow}
        note={words().per[props.metrics.step]}
        series={counts()}
        legend="total"
        format={number}
        steps={COUNTS}
      />
      <Chart
        {...axis()}
        title={words().delay}
        note={words().delayIs}
        series={times()}
        legend="latest"
        format={milliseconds}
        steps={MILLISECONDS}
      />
    </>
  );
}
