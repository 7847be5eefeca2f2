import type { JSX } from "@solidjs/web";
import type { SweepRun } from "@todoke/operations/contract";
import { createMemo, For, Show } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createList } from "../../api/list.ts";
import { ExportButton } from "../../components/export.tsx";
import { Icon } from "../../components/icon.tsx";
import { Empty, ListError } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { Pill, type Tone } from "../../components/pill.tsx";
import { More, Table } from "../../components/table.tsx";
import { EventLink, Moment } from "../../components/values.tsx";
import { overview } from "../../state/session.ts";
import { countText, milliseconds, moment, number, t } from "../../text/text.ts";
import { SENT_BY_SWEEPER } from "./overview-figures.tsx";

const counts = ["scanned", "sent", "failed", "parked", "remaining"] as const;
const columns = ["started_at", "status", ...counts, "duration_ms"] as const;

/**
 * A run that is still "running" after this time was killed. The time is longer than the sweeper
 * function's timeout.
 */
const KILLED_MILLISECONDS = 120_000;

const toShownStatus = ({ status, started_at }: SweepRun) =>
  status === "running" && now() - Date.parse(started_at) > KILLED_MILLISECONDS ? "killed" : status;

/**
 * A paused run counts nothing, and stores zeros. A run that has ended early, or not yet, knows only
 * the rows that it has read, so its zero does not mean that there are none.
 */
function pickCounts(run: SweepRun): Partial<Pick<SweepRun, (typeof counts)[number]>> {
  const { status, scanned, sent, failed, parked, remaining } = run;
  if (status === "paused") return {};
  const isCounted = (count: number) => count > 0 || (status !== "failed" && status !== "running");
  return {
    sent,
    failed,
    parked,
    ...(isCounted(scanned) && { scanned }),
    ...(isCounted(remaining) && { remaining }),
  };
}

const isIdle = ({ status, scanned, timers_sent, trigger }: SweepRun): boolean =>
  status === "done" && scanned === 0 && !timers_sent && trigger === "schedule";

/** A run keeps its own row if it was manual, has sent a timer, has sent or stopped an event, or still can. */
const canMerge = (run: SweepRun): boolean =>
  run.trigger === "schedule" &&
  run.sent === 0 &&
  !run.timers_sent &&
  run.parked === 0 &&
  toShownStatus(run) !== "running";

const haveSameResult = (a: SweepRun, b: SweepRun): boolean =>
  toShownStatus(a) === toShownStatus(b) &&
  a.error === b.error &&
  isIdle(a) === isIdle(b) &&
  a.failed > 0 === b.failed > 0;

/** The sweeper has missed runs between the two. A row that says "since" must not hide that. */
function hasGap(newer: SweepRun, older: SweepRun): boolean {
  const intervalSeconds = overview.data?.sweeper.interval_seconds ?? 60;
  return Date.parse(newer.started_at) - Date.parse(older.started_at) > 3 * intervalSeconds * 1_000;
}

/**
 * Merges consecutive runs with the same result into one row, so that the others stand out.
 *
 * @param runs newest first
 * @returns the runs of each row, by its newest run
 */
function mergeRuns(runs: readonly SweepRun[]): ReadonlyMap<SweepRun, readonly SweepRun[]> {
  const rows = new Map<SweepRun, SweepRun[]>();
  let newest: SweepRun | undefined;
  for (const [index, run] of runs.entries()) {
    const isConsecutive = isIdle(run) || !hasGap(runs[index - 1] ?? run, run);
    if (
      newest &&
      isConsecutive &&
      canMerge(newest) &&
      canMerge(run) &&
      haveSameResult(newest, run)
    ) {
      rows.get(newest)?.push(run);
    } else {
      newest = run;
      rows.set(run, [run]);
    }
  }
  return rows;
}

/** The log of the sweeper's runs. Its export has every run, also those that share a row. */
export function SweeperRuns(): JSX.Element {
  const words = () => t().sweeper.runs;
  const { list, isLoading, more, reload } = createList<SweepRun, "id">({
    name: "runs",
    idField: "id",
    fetchPage: ({ cursor }, signal) =>
      sendRequest(api.sweeper.runs.$get({ query: { cursor } }, withAbortSignal(signal))),
    follows: true,
  });
  const rows = createMemo(() => mergeRuns(list.items));
  /** The last row can have more runs on the next page. */
  const countRuns = (runs: readonly SweepRun[]) =>
    countText({
      count: runs.length,
      capped: list.next !== undefined && runs.at(-1) === list.items.at(-1),
    });
  /** In an outage every run has the same error. Only the newest shows it. */
  const findNewestWithError = (error: string | undefined) =>
    list.items.find((run) => run.error === error);
  return (
    <Panel
      title={words().title}
      flush
      actions={
        <>
          <a class="button button-quiet button-small" href={SENT_BY_SWEEPER}>
            <Icon name="events" />
            {words().allSent}
          </a>
          <ExportButton
            name="sweeper-runs"
            columns={[...columns, "trigger", "error", "timers_sent"]}
            load={async (cursor, signal) => {
              const page = await sendRequest(
                api.sweeper.runs.$get({ query: { cursor, limit: "200" } }, withAbortSignal(signal)),
              );
              const items = page.items.map((run) => {
                const { started_at, status, duration_ms, trigger, error, timers_sent } = run;
                const fields = { started_at, status, duration_ms, trigger, error, timers_sent };
                return { ...fields, ...pickCounts(run) };
              });
              return { ...page, items };
            }}
          />
        </>
      }
    >
      <ListError list={list} onRetry={reload} />
      <Show
        when={list.items.length > 0}
        fallback={
          <Show when={list.loaded}>
            <Empty kind="nothing" title={words().none} />
          </Show>
        }
      >
        <Table label={words().title} columns={columns.map((name) => words()[name])} texts={2}>
          <For each={[...rows().keys()]}>
            {(run) => {
              const runs = () => rows().get(run) ?? [run];
              const repeats = () =>
                runs().length > 1 &&
                words().repeated(countRuns(runs()), moment((runs().at(-1) ?? run).started_at));
              return (
                <Show
                  when={!isIdle(run)}
                  fallback={<IdleRow run={run} count={countRuns(runs())} />}
                >
                  <RunRow
                    run={run}
                    repeats={repeats()}
                    showsError={findNewestWithError(run.error) === run}
                  />
                </Show>
              );
            }}
          </For>
        </Table>
        <More more={list.next !== undefined} busy={isLoading()} onMore={() => void more()} />
      </Show>
    </Panel>
  );
}

function IdleRow(props: { run: SweepRun; count: string }): JSX.Element {
  return (
    <tr class="quiet">
      <th scope="row">
        <Moment at={props.run.started_at} />
      </th>
      <td colspan={counts.length + 2}>{t().sweeper.runs.idle(props.count)}</td>
    </tr>
  );
}

const runTones: Readonly<Record<SweepRun["status"] | "killed", Tone>> = {
  done: "good",
  out_of_time: "warn",
  topic_fault: "bad",
  paused: "warn",
  failed: "bad",
  running: "calm",
  killed: "bad",
};

/** The list of the events that were sent during this run. */
function buildSentPath({ started_at, duration_ms }: SweepRun): string {
  const end = new Date(Date.parse(started_at) + Math.ceil(duration_ms));
  return `${SENT_BY_SWEEPER}&from=${started_at}&to=${end.toISOString()}`;
}

function RunRow(props: {
  run: SweepRun;
  /** Says how many runs the row stands for, if there are several. */
  repeats: string | false;
  showsError: boolean;
}): JSX.Element {
  const status = () => toShownStatus(props.run);
  function formatCount(name: (typeof counts)[number]): string {
    const count = pickCounts(props.run)[name];
    return count === undefined ? t().common.none : number(count);
  }
  return (
    <>
      <tr>
        <th scope="row">
          <Moment at={props.run.started_at} />{" "}
          <Show when={props.run.trigger === "operator"}>
            <span class="quiet small">{t().sweeper.runs.manual}</span>
          </Show>
        </th>
        <td>
          <Pill tone={runTones[status()]} title={t().sweeper.means[status()]}>
            {t().sweeper.status[status()]}
          </Pill>
        </td>
        <For each={counts}>{(name) => <td class="number">{formatCount(name)}</td>}</For>
        <td class="number">{milliseconds(props.run.duration_ms)}</td>
      </tr>
      <Show when={props.run.sent_ids}>
        {(ids) => (
          <tr class="continued">
            <td colspan={counts.length + 3}>
              <p class="line small">
                <span class="quiet">{t().sweeper.runs.sent}</span>
                <For each={ids()}>{(id) => <EventLink id={id} />}</For>
                <Show when={props.run.sent > ids().length}>
                  <a href={buildSentPath(props.run)}>
                    {t().sweeper.runs.more(number(props.run.sent - ids().length))}
                  </a>
                </Show>
              </p>
            </td>
          </tr>
        )}
      </Show>
      <Show when={props.run.timers_sent}>
        {(count) => (
          <tr class="continued">
            <td colspan={counts.length + 3}>
              <p class="small">{t().sweeper.runs.timersSent(number(count()))}</p>
            </td>
          </tr>
        )}
      </Show>
      <Show when={props.repeats}>
        <tr class="continued">
          <td colspan={counts.length + 3}>
            <p class="small">
              <strong>{props.repeats}</strong>{" "}
              <Show when={props.run.status !== "paused"}>
                <span class="quiet">{t().sweeper.runs.latestFigures}</span>
              </Show>
            </p>
          </td>
        </tr>
      </Show>
      <Show when={props.showsError && props.run.error}>
        {(error) => (
          <tr class="continued">
            <td colspan={counts.length + 3}>
              <p class="error">{error()}</p>
            </td>
          </tr>
        )}
      </Show>
    </>
  );
}
