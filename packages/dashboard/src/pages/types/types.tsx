import { useSearchParams } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { FiguresOfType, TypeFigures } from "@todoke/operations/contract";
import { createMemo, For, Show, untrack } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { computePollSeconds, createPolled } from "../../api/live.ts";
import { CountedAt } from "../../components/counted-at.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { formatCountName } from "../../components/states.tsx";
import { Table } from "../../components/table.tsx";
import { Segments } from "../../forms/fields.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { moment, number, t } from "../../text/text.ts";
import { toRowKey, toTypeRows } from "./rows.ts";
import { TypeRow } from "./type-row.tsx";

const RANGES = ["hour", "day", "week"] as const;
type Range = (typeof RANGES)[number];

const ORDERS = ["name", "failures", "silence"] as const;
type Order = (typeof ORDERS)[number];

/** The lowest rank is first. Equal ranks keep the API's order, which is by name. */
const ranks: Readonly<Record<Order, (figures: FiguresOfType) => number>> = {
  name: () => 0,
  failures: ({ dead_letters, retrying, undelivered }) => -(dead_letters + retrying + undelivered),
  silence: ({ last_recorded_at }) => Date.parse(last_recorded_at ?? "") || Number.MAX_VALUE,
};

/** In the order of the cells of `TypeRow`. */
const COUNTED_STATES = ["recorded", "duplicate", "dead_letter", "retrying", "undelivered"] as const;

const csvColumns = [
  "event_type",
  "recorded",
  "duplicates",
  "dead_letters",
  "retrying",
  "undelivered",
  "last_recorded_at",
  "last_is_rough",
  "ignored",
  "ignored_by_wildcard",
  "type_is",
] as const;

/** Rows of retrying events are small, so ten cost as much as one row of the counters. */
const RETRYING_PER_COUNTED_ROW = 10;

const fetchFigures = (range: Range, signal: AbortSignal) =>
  sendRequest(api["type-figures"].$get({ query: { range } }, withAbortSignal(signal)));

/** The figures of each event type. They show which type fails, or has gone quiet. */
export function TypesPage(): JSX.Element {
  const [parameters, setParameters] = useSearchParams();
  const words = () => t().types;
  const range = createMemo(
    () => RANGES.find((candidate) => candidate === parameters.range) ?? "day",
  );
  const order = createMemo(
    () => ORDERS.find((candidate) => candidate === parameters.order) ?? "name",
  );
  return (
    <>
      <PageHead
        title={t().frame.places.types}
        actions={
          <ExportButton
            name="types"
            columns={csvColumns}
            load={async (_, signal) => ({ items: toTypeRows(await fetchFigures(range(), signal)) })}
          />
        }
      />
      <div class="line type-controls">
        <Segments
          label={words().range}
          value={range()}
          options={RANGES.map((value) => ({ value, label: words().ranges[value] }))}
          onChange={(value) => setParameters({ range: value })}
        />
        <Segments
          label={words().order}
          value={order()}
          options={ORDERS.map((value) => ({ value, label: words().orders[value] }))}
          onChange={(value) => setParameters({ order: value })}
        />
      </div>
      <Show keyed when={range()}>
        {(current) => <RangeFigures range={current} order={order()} />}
      </Show>
    </>
  );
}

function RangeFigures(props: { range: Range; order: Order }): JSX.Element {
  const { range } = props; // Constant: another value creates the component again.
  const figures = createPolled<TypeFigures>(
    `types ${range}`,
    (signal) => fetchFigures(range, signal),
    (last) =>
      computePollSeconds(last && last.scanned + last.scanned_retrying / RETRYING_PER_COUNTED_ROW),
  );
  return (
    <Loaded of={figures}>
      {(data) => (
        <>
          <CountedAt at={data().counted_at} />
          <For each={data().gaps}>
            {(gap) => (
              <p class="caution" role="note">
                {t().types.gaps[gap]}
              </p>
            )}
          </For>
          <Show when={data().ignored_over_limit}>
            {(count) => (
              <p class="caution" role="note">
                {t().types.overLimit(number(count()))}
              </p>
            )}
          </Show>
          <Show
            when={data().items.length > 0}
            fallback={<Empty kind="noMatch" title={t().types.nothing} />}
          >
            <TypeTable figures={data()} order={props.order} />
          </Show>
        </>
      )}
    </Loaded>
  );
}

function TypeTable(props: { figures: TypeFigures; order: Order }): JSX.Element {
  const words = () => t().types;
  const byName = createMemo(
    () => new Map(toTypeRows(props.figures).map((row) => [toRowKey(row), row])),
  );
  const listed = createMemo(() => JSON.stringify([...byName().keys()]));
  // A changed figure does not move a row while the user reads.
  const names = createMemo(() => {
    const rank = ranks[props.order];
    listed();
    return untrack(() =>
      [...byName().values()].toSorted((a, b) => rank(a) - rank(b)).map(toRowKey),
    );
  });
  const columns = () => {
    const { event_type, last_recorded_at, ignored } = words().columns;
    return [event_type, last_recorded_at, ...COUNTED_STATES.map(formatCountName), ignored];
  };
  return (
    <Panel
      flush
      title={words().since(moment(props.figures.from))}
      note={props.figures.is_estimate && words().estimates}
    >
      <Table label={t().frame.places.types} columns={columns()} texts={2}>
        <For each={names()}>
          {(name) => (
            <Show when={byName().get(name)}>
              {(figures) => (
                <TypeRow
                  figures={figures()}
                  from={props.figures.from}
                  lacksRetrying={props.figures.gaps.includes("retrying")}
                />
              )}
            </Show>
          )}
        </For>
      </Table>
    </Panel>
  );
}
