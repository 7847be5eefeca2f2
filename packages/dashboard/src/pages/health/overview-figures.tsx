import type { Metrics, Overview } from "@todoke/api/contract";
import { For, type JSX, Show } from "solid-js";
import type { Polled } from "../../api/live.ts";
import { ExportButton } from "../../elements/export.tsx";
import { Loaded } from "../../elements/loaded.tsx";
import { Figure, Figures, Panel } from "../../elements/panel.tsx";
import { Table } from "../../elements/table.tsx";
import { Segments } from "../../forms/fields.tsx";
import { countText, milliseconds, moment, number, t } from "../../text/text.ts";
import { OverviewCharts } from "./overview-charts.tsx";
import { RANGES, type Range } from "./ranges.ts";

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
  const letters = () => props.overview.dead_letters;
  const total = () => props.metrics.data?.total;
  const since = () => new URLSearchParams({ state: "sent", from: props.metrics.data?.from ?? "" });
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
        <Figure
          name={t().overview.tiles.letters}
          note={t().overview.tiles.lettersAre}
          href="/dead-letters"
        >
          <Show when={letters()} fallback={t().common.unknown}>
            {(known) => <>{number(known().count)}</>}
          </Show>
        </Figure>
        <Figure
          name={t().overview.tiles.stopped}
          note={t().overview.tiles.stoppedAre}
          href="/events?state=parked"
        >
          {countText(backlog().parked)}
        </Figure>
      </Figures>
      <div class="line chart-controls">
        <Segments
          label={t().overview.charts.range}
          value={props.range}
          options={RANGES.map((value) => ({ value, label: t().overview.charts.ranges[value] }))}
          onChange={props.onRange}
        />
        <Show when={props.metrics.data?.deploys[0]}>
          {(last) => (
            <p class="legend legend-item">
              <span class="mark-deploy" />
              {t().chart.deploy(moment(last().at))}
            </p>
          )}
        </Show>
      </div>
      <div class="charts">
        <Loaded of={props.metrics}>{(known) => <OverviewCharts metrics={known()} />}</Loaded>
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
