import type { Pause, Sweeper, SweepRun } from "@todoke/operations/contract";
import { createSignal, For, type JSX, Match, Show, Switch } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createList } from "../../api/list.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Icon } from "../../components/icon.tsx";
import { Empty, ListError, Loaded } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { Pill, type Tone } from "../../components/pill.tsx";
import { More, Table } from "../../components/table.tsx";
import { EventLink, Moment } from "../../components/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { TextField } from "../../forms/fields.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { followOverview, overview } from "../../state/session.ts";
import {
  duration,
  milliseconds,
  moment,
  number,
  parseDateTimeField,
  t,
  zoneName,
} from "../../text/text.ts";
import { SENT_BY_SWEEPER, SweeperPill } from "./overview-figures.tsx";

/** The sweeper's status, its runs, and the buttons to run, pause and resume it. */
export function SweeperPage(): JSX.Element {
  followOverview();
  const sweeper = () => overview.data?.sweeper;
  const [openDialog, setOpenDialog] = createSignal<"run" | "pause" | "resume">();
  const close = () => setOpenDialog(undefined);
  const words = () => t().sweeper;
  const pause = () => sweeper()?.pause;
  return (
    <>
      <PageHead
        title={words().title}
        beside={<SweeperPill sweeper={overview.error ? undefined : sweeper()} />}
        actions={
          <>
            <Button
              needs="operator"
              icon={pause() ? "play" : "pause"}
              look={pause() ? "main" : "plain"}
              onPress={() => setOpenDialog(pause() ? "resume" : "pause")}
            >
              {pause() ? words().resume.submit : words().pause.submit}
            </Button>
            <Button needs="operator" icon="sweeper" onPress={() => setOpenDialog("run")}>
              {words().run.submit}
            </Button>
          </>
        }
      />
      <Loaded of={overview}>{(data) => <Status sweeper={data().sweeper} />}</Loaded>
      <Runs />
      <Switch>
        <Match when={openDialog() === "pause"}>
          <PauseDialog onClose={close} />
        </Match>
        <Match when={openDialog() === "resume"}>
          <ActionDialog
            {...words().resume}
            needs="operator"
            onClose={close}
            act={async (reason, idempotency) => {
              await sendRequest(api.sweeper.resume.$post({ json: { reason }, ...idempotency }));
              return { tone: "good", text: words().resume.done };
            }}
          >
            <p>{words().resume.body}</p>
          </ActionDialog>
        </Match>
        <Match when={openDialog() === "run"}>
          <ActionDialog
            {...words().run}
            needs="operator"
            onClose={close}
            act={async (reason, idempotency) => {
              const run = await sendRequest(
                api.sweeper.run.$post({ json: { reason }, ...idempotency }),
              );
              const text = words().run.done(number(run.sent), number(run.remaining));
              return { tone: run.failed > 0 || run.status !== "done" ? "warn" : "good", text };
            }}
          >
            <p>{words().run.body}</p>
          </ActionDialog>
        </Match>
      </Switch>
    </>
  );
}

function Status(props: { sweeper: Sweeper }): JSX.Element {
  return (
    <>
      <p class="quiet">
        {t().sweeper.what(
          duration(props.sweeper.interval_seconds),
          number(props.sweeper.max_attempts),
        )}
      </p>
      <Show when={props.sweeper.pause}>{(pause) => <Paused pause={pause()} />}</Show>
      <For each={props.sweeper.failing_tasks}>
        {(task) => (
          <div class="caution">
            <p>
              <strong>{t().sweeper.tasks.title(task.name)}</strong>
              {` · ${t().overview.cards.since(moment(task.since))}`}
            </p>
            <code class="cause-error">{task.error}</code>
          </div>
        )}
      </For>
    </>
  );
}

function Paused(props: { pause: Pause }): JSX.Element {
  return (
    <p class="caution">
      {t().frame.paused(props.pause.by, props.pause.reason)}{" "}
      <Show when={props.pause.until}>
        {(end) => (
          <>
            {t().sweeper.pausedUntil} <Moment at={end()} as="relative" />
          </>
        )}
      </Show>
    </p>
  );
}

const counts = ["scanned", "sent", "failed", "parked", "remaining"] as const;
const columns = ["started_at", "status", ...counts, "duration_ms"] as const;
type Row = SweepRun | { readonly idle: readonly SweepRun[] };

/** Merges consecutive idle runs into one row, so that the others stand out. */
function mergeIdleRuns(runs: readonly SweepRun[]): readonly Row[] {
  const rows: (SweepRun | { idle: SweepRun[] })[] = [];
  for (const run of runs) {
    const last = rows.at(-1);
    const isIdle = run.status === "done" && run.scanned === 0 && run.trigger === "schedule";
    if (!isIdle) rows.push(run);
    else if (last && "idle" in last) last.idle.push(run);
    else rows.push({ idle: [run] });
  }
  return rows;
}

function Runs(): JSX.Element {
  const words = () => t().sweeper.runs;
  const { list, isLoading, more, reload } = createList<SweepRun, "id">({
    name: "runs",
    idField: "id",
    fetchPage: ({ cursor }, signal) =>
      sendRequest(api.sweeper.runs.$get({ query: { cursor } }, withAbortSignal(signal))),
    follows: true,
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
            columns={[...columns, "trigger", "error"]}
            load={(cursor, signal) =>
              sendRequest(
                api.sweeper.runs.$get({ query: { cursor, limit: 200 } }, withAbortSignal(signal)),
              )
            }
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
          <For each={mergeIdleRuns(list.items)}>
            {(row) =>
              "idle" in row ? (
                <IdleRow runs={row.idle} />
              ) : (
                <RunRow run={row} isFirst={findNewestWithError(row.error) === row} />
              )
            }
          </For>
        </Table>
        <More more={list.next !== undefined} busy={isLoading()} onMore={() => void more()} />
      </Show>
    </Panel>
  );
}

function IdleRow(props: { runs: readonly SweepRun[] }): JSX.Element {
  return (
    <tr class="quiet">
      <th scope="row">
        <Moment at={props.runs[0]?.started_at} />
      </th>
      <td colspan={counts.length + 2}>{t().sweeper.runs.idle(number(props.runs.length))}</td>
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

/**
 * A run that is still "running" after this time was killed. The time is longer than the sweeper
 * function's timeout.
 */
const KILLED_MILLISECONDS = 120_000;

function RunRow(props: { run: SweepRun; isFirst: boolean }): JSX.Element {
  const status = () => {
    const { status: stored, started_at } = props.run;
    return stored === "running" && now() - Date.parse(started_at) > KILLED_MILLISECONDS
      ? "killed"
      : stored;
  };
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
        <For each={counts}>{(name) => <td class="number">{number(props.run[name])}</td>}</For>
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
                  <a href={SENT_BY_SWEEPER}>
                    {t().sweeper.runs.more(number(props.run.sent - ids().length))}
                  </a>
                </Show>
              </p>
            </td>
          </tr>
        )}
      </Show>
      <Show when={props.isFirst && props.run.error}>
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

/** The pause can have an end time, so that the operator need not be awake to resume. */
function PauseDialog(props: { onClose: () => void }): JSX.Element {
  const words = () => t().sweeper.pause;
  const [end, setEnd] = createSignal<string>();
  return (
    <ActionDialog
      {...words()}
      needs="operator"
      onClose={props.onClose}
      act={async (reason, idempotency) => {
        await sendRequest(
          api.sweeper.pause.$post({ json: { reason, until: end() }, ...idempotency }),
        );
        return { tone: "good", text: words().done };
      }}
    >
      <p>{words().body}</p>
      <TextField
        label={words().until}
        hint={words().untilHint(zoneName())}
        type="datetime-local"
        value=""
        onInput={(value) => setEnd(parseDateTimeField(value))}
      />
    </ActionDialog>
  );
}
