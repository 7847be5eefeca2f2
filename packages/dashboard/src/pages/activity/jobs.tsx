import { useParams } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { Job, JobBody, JobResult, JobResultPage } from "@todoke/operations/contract";
import { createEffect, createMemo, createSignal, For, onSettled, Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { computePollSeconds, createPolled, refresh } from "../../api/live.ts";
import { ActionFailure } from "../../components/action-failure.tsx";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { Pill } from "../../components/pill.tsx";
import { More, Table } from "../../components/table.tsx";
import { EventLink, Id, Moment } from "../../components/values.tsx";
import { Select } from "../../forms/fields.tsx";
import { BackLink } from "../../layout/back-link.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { deadLetterPath, describeReason } from "../../rows/dead-letter-table.tsx";
import { Guessed } from "../../rows/guessed.tsx";
import { announceJob, createActionSender, type IdempotencyHeader } from "../../state/action.ts";
import { addWarning, type Toast } from "../../state/toasts.ts";
import { duration, moment, number, t } from "../../text/text.ts";
import { formatActionTitle, formatSelection } from "./job-names.ts";

// Starts jobs, shows their progress and results, and stops them.

export const formatExpiredBefore = (before: string): string =>
  t().sendAgain.expiredBefore(moment(before));

export async function startJob(json: JobBody, idempotency: IdempotencyHeader): Promise<Toast> {
  const job = await sendRequest(api.jobs.$post({ json, ...idempotency }));
  // Without a chosen time, the note on the job is enough.
  const hasTime = "events" in json && "from" in json.events && json.events.from;
  const warning = job.expired_before && hasTime && formatExpiredBefore(job.expired_before);
  return addWarning(toJobToast(job), warning);
}

/** Says how far a job has come when the API answers. */
export function toJobToast(job: Job): Toast {
  if (isOpen(job)) return announceJob();
  const outcomes = formatOutcomes(job) || t().jobs.nothingFound;
  return {
    tone: job.state === "done" && job.outcomes.length > 0 && !isPartial(job) ? "good" : "warn",
    text: t().jobs.ended(formatState(job), outcomes),
  };
}

const isOpen = ({ state }: Job): boolean => state === "running" || state === "watching";

type Outcome = Pick<JobResult, "outcome" | "detail">;

type Causes = Readonly<Record<string, string>>;

const sendCauseTexts = (): Causes => ({ ...t().sendAgain.forecasts, ...t().sendAgain.causes });

/** The texts that say why an event is not run again, by code. */
export const rerunCauseTexts = (): Causes => ({ ...sendCauseTexts(), ...t().runAgain.skips });

/** The name of an outcome, and its cause if it has one. */
function describeOutcome(
  { outcome, detail }: Outcome,
  { action, kind, replay }: Job,
): [string, (string | undefined)?] {
  const { jobs, sendAgain } = t();
  if (outcome === "conflict" && action !== "event.republish") {
    return [jobs.byOthers[detail ?? "taken"] ?? jobs.outcome.conflict];
  }
  if (detail === "left_filter") return [jobs.leftFilter];
  const isRerun = kind === "subscriber.rerun";
  // The job ends when the queue has the message. It does not wait for the handler.
  if (isRerun && outcome === "sent") return [t().runAgain.queued];
  const name = replay && outcome === "ignored" ? sendAgain.skipped : jobs.outcome[outcome];
  const causes = isRerun ? rerunCauseTexts() : sendCauseTexts();
  return [name, detail && (causes[detail] ?? describeReason(detail))];
}

/** "71 failed again (Does not fit the schema), 7 recorded" */
const formatOutcomes = (job: Job): string =>
  job.outcomes
    .map((outcome) => {
      const [name, cause] = describeOutcome(outcome, job);
      return t().jobs.of(name, number(outcome.count), cause);
    })
    .join(t().jobs.list);

const UNSUCCESSFUL_OUTCOMES = [
  "came_back",
  "split",
  "moved",
  "not_sent",
  "needs_force",
  "expired",
  "not_found",
  "still_pending",
];

/** The details of `conflict` which say that someone else has done what the job was for. */
const SUCCESSFUL_CONFLICTS: Readonly<Record<Job["action"], readonly string[]>> = {
  "event.republish": [],
  "dead_letters.redrive": ["resolved", "resolved_by_job"],
  "undelivered.resend": ["resolved", "resolved_by_job"],
  "dead_letters.discard": ["discarded"],
  "dead_letters.restore": ["restored"],
};

function isSuccess({ outcome, detail = "" }: Outcome, { action }: Job): boolean {
  if (detail === "no_handler" || detail === "handler_unknown") return false;
  return outcome === "conflict"
    ? SUCCESSFUL_CONFLICTS[action].includes(detail)
    : !UNSUCCESSFUL_OUTCOMES.includes(outcome);
}

export const sumCounts = (entries: readonly { readonly count: number }[]): number =>
  entries.reduce((sum, { count }) => sum + count, 0);

const tones = {
  running: "calm",
  watching: "calm",
  done: "good",
  stopped: "idle",
  failed: "bad",
} as const;

const countSuccesses = (job: Job): number =>
  sumCounts(job.outcomes.filter((outcome) => isSuccess(outcome, job)));

const isPartial = (job: Job): boolean =>
  job.state === "done" && countSuccesses(job) < sumCounts(job.outcomes);

const hasRedrivenAll = ({ action, outcomes }: Job): boolean =>
  action === "dead_letters.redrive" &&
  !outcomes.some(({ outcome }) => outcome === "conflict" || outcome === "not_found");

const formatState = (job: Job): string =>
  isPartial(job)
    ? t().jobs.succeeded(number(countSuccesses(job)), number(sumCounts(job.outcomes)))
    : t().jobs.states[job.state];

/** A job's state, its outcomes so far, and the button that stops it. */
export function JobProgress(props: { job: Job }): JSX.Element {
  const sender = createActionSender();
  const processed = () => sumCounts(props.job.outcomes);
  const state = () => formatState(props.job);
  const total = () => (props.job.total === undefined ? undefined : number(props.job.total));
  function stop(): void {
    const param = { job_id: encodeURIComponent(props.job.id) };
    const json = { reason: t().jobs.stopReason };
    void sender.send({
      title: t().jobs.stopTitle,
      async send(idempotency) {
        await sendRequest(api.jobs[":job_id"].stop.$post({ param, json, ...idempotency }));
        return { tone: "good", text: t().jobs.stopped };
      },
      onRefused: refresh,
    });
  }
  return (
    <div class="line job">
      <p>
        <Pill tone={isPartial(props.job) ? "warn" : tones[props.job.state]}>{state()}</Pill>{" "}
        {t().jobs[hasRedrivenAll(props.job) ? "redriven" : "processed"](
          number(processed()),
          total(),
        )}
        <Show when={processed() > 0}> {formatOutcomes(props.job)}</Show>
        <Show when={formatSelection(props.job)}>
          {(text) => <span class="quiet small job-selection"> {text()}</span>}
        </Show>
        <Show when={props.job.selection?.matched_at}>
          {(at) => (
            <span class="quiet small job-selection"> {t().jobs.matchedAt(moment(at()))}</span>
          )}
        </Show>
      </p>
      <Show when={props.job.expired_before}>
        {(at) => <p class="small">{formatExpiredBefore(at())}</p>}
      </Show>
      <Show when={isOpen(props.job)}>
        <Show when={props.job.total} fallback={<progress aria-label={state()} />}>
          {(max) => <progress aria-label={state()} max={max()} value={processed()} />}
        </Show>
        <Button small needs="operator" busy={sender.isBusy()} onPress={stop}>
          {t().jobs.stop}
        </Button>
      </Show>
      <Show when={props.job.error}>{(text) => <p class="error">{text()}</p>}</Show>
      <ActionFailure of={sender} />
    </div>
  );
}

export function JobLink(props: { id: string; children?: JSX.Element }): JSX.Element {
  return <a href={`/jobs/${encodeURIComponent(props.id)}`}>{props.children ?? t().jobs.results}</a>;
}

const rates = [1, 10, 50, 200] as const;
export type Rate = (typeof rates)[number];

/** Selects a job's rate and shows the expected duration. */
export function RateField(props: {
  count: number | undefined;
  value: Rate;
  onChange: (rate: Rate) => void;
}): JSX.Element {
  const durationHint = () =>
    props.count && t().jobs.takes(duration(Math.ceil(props.count / props.value)));
  return (
    <Select
      label={t().jobs.rate}
      hint={durationHint() || undefined}
      value={props.value}
      options={rates.map((value) => ({ value, label: t().jobs.perSecond(number(value)) }))}
      onChange={props.onChange}
    />
  );
}

const NOTIFICATION_JOB_KINDS = [
  "event.republish",
  "subscriber.replay",
  "subscriber.rerun",
  "undelivered.resend",
] as const;
const JOB_KINDS_BY_SUBJECT = {
  event: NOTIFICATION_JOB_KINDS,
  dead_letter: ["dead_letters.redrive", "dead_letters.discard", "dead_letters.restore"],
  undelivered: ["undelivered.resend", "dead_letters.discard", "dead_letters.restore"],
  subscriber: NOTIFICATION_JOB_KINDS,
} as const;

/** The running jobs of all operators, and the last one that has ended while this page was open. */
export function JobsUnderWay(props: {
  about: keyof typeof JOB_KINDS_BY_SUBJECT;
  /** Called when the counts of the shown jobs change, so that the page can reload its own counts. */
  onProgress?: () => void;
}): JSX.Element {
  /**
   * Ids of jobs that had ended before the page was opened, or that the user has closed. Undefined
   * until the first response.
   */
  const [dismissed, setDismissed] = createSignal<readonly string[]>();
  const jobs = createPolled(
    "jobs",
    async (signal) => {
      const page = await sendRequest(
        api.jobs.$get({ query: { limit: "10" } }, withAbortSignal(signal)),
      );
      setDismissed((ids) => ids ?? page.items.filter((job) => !isOpen(job)).map(({ id }) => id));
      return page;
    },
    // Each poll counts all jobs, so polls get rarer as jobs are added. While a job is open, poll at
    // the normal rate anyway, to show its progress.
    (page) => computePollSeconds(page?.items.some(isOpen) ? 0 : page?.total),
  );
  const shown = createMemo(() => {
    const related = (jobs.data?.items ?? []).filter((job) =>
      JOB_KINDS_BY_SUBJECT[props.about].some((kind) => kind === job.kind),
    );
    const last = related.find((job) => !isOpen(job) && dismissed()?.includes(job.id) === false);
    return related.filter((job) => isOpen(job) || job === last);
  });
  const figures = createMemo(() => shown().map(formatOutcomes).join());
  createEffect(figures, () => void props.onProgress?.(), { defer: true });
  return (
    <Show when={shown().length > 0}>
      <ul ref={reportHeight()} class="panel jobs" aria-label={t().jobs.title}>
        <For each={shown()}>
          {(job) => (
            <li class="line row job-row">
              <JobProgress job={job} />
              <JobLink id={job.id} />
              <Show when={!isOpen(job)}>
                <Button
                  small
                  look="quiet"
                  icon="close"
                  label={t().common.close}
                  onPress={() => setDismissed((ids = []) => [...ids, job.id])}
                />
              </Show>
            </li>
          )}
        </For>
      </ul>
    </Show>
  );
}

/** The jobs stay at the top of the window, so a list's heading and button must stay below them. */
function reportHeight(): (element: HTMLElement) => void {
  const { style } = document.documentElement;
  let element!: HTMLElement;
  onSettled(() => {
    const observer = new ResizeObserver(() =>
      style.setProperty("--jobs-height", `${element.offsetHeight}px`),
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      style.removeProperty("--jobs-height");
    };
  });
  return (jobList) => {
    element = jobList;
  };
}

const RESULTS_PER_PAGE = 1_000;
const PAGES_PER_STEP = 2;

/** One job, with the result of each event. */
export function JobPage(): JSX.Element {
  const params = useParams<{ id: string }>();
  return (
    <Show when={params.id} keyed>
      {(id) => <JobResults id={id} />}
    </Show>
  );
}

function JobResults(props: { id: string }): JSX.Element {
  const job_id = encodeURIComponent(props.id); // Constant: another value creates the component again.
  const load = (cursor: string | undefined, signal: AbortSignal, limit = RESULTS_PER_PAGE) =>
    sendRequest(
      api.jobs[":job_id"].results.$get(
        { param: { job_id }, query: { cursor, limit: String(limit) } },
        withAbortSignal(signal),
      ),
    );
  let wantedPages = PAGES_PER_STEP;
  let pages: JobResultPage[] = [];
  let loadedFigures = "";
  const polled = createPolled(`job ${job_id}`, async (signal) => {
    const { job, total } = await load(undefined, signal, 1);
    // The results are read again only if the job's figures have changed.
    const figures = JSON.stringify(job.outcomes);
    if (figures !== loadedFigures) pages = [];
    loadedFigures = figures;
    while (pages.length === 0 || (pages.length < wantedPages && pages.at(-1)?.next_cursor)) {
      pages.push(await load(pages.at(-1)?.next_cursor, signal));
    }
    // With an id, a row that is already shown is updated in place.
    const items = pages.flatMap((page) => page.items).map((item, id) => ({ ...item, id }));
    return { job, total, items, hasMore: pages.at(-1)?.next_cursor !== undefined };
  });
  return (
    <>
      <PageHead
        title={
          polled.data
            ? formatActionTitle({
                action: polled.data.job.kind,
                kind: polled.data.job.selection?.kind,
              })
            : t().jobs.title
        }
        above={<BackLink href="/activity">{t().frame.places.activity}</BackLink>}
      />
      <Loaded of={polled}>
        {(results) => (
          <>
            <Panel
              title={t().activity.by(results().job.actor)}
              note={<Moment at={results().job.created_at} />}
            >
              <p>{results().job.reason}</p>
              <JobProgress job={results().job} />
            </Panel>
            <Panel
              flush
              title={t().jobs.results}
              note={t().common.total(number(results().total))}
              actions={
                <ExportButton
                  name="job"
                  columns={[
                    "event_id",
                    "message_id",
                    "outcome",
                    "detail",
                    "error",
                    "at",
                    "other_job_id",
                    "event_id_guessed",
                  ]}
                  load={load}
                />
              }
            >
              <Show
                when={results().items.length > 0}
                fallback={<Empty kind="nothing" title={t().jobs.noneYet} />}
              >
                <Table
                  label={t().jobs.results}
                  columns={[t().events.columns.event_id, t().jobs.result, t().chart.time]}
                  texts={3}
                  cards
                >
                  <For each={results().items}>
                    {(result) => <ResultRow result={result} job={results().job} />}
                  </For>
                </Table>
                <More
                  more={results().hasMore}
                  onMore={() => {
                    wantedPages += PAGES_PER_STEP;
                    void polled.ask();
                  }}
                />
              </Show>
            </Panel>
          </>
        )}
      </Loaded>
    </>
  );
}

function ResultRow(props: { result: JobResult; job: Job }): JSX.Element {
  return (
    <tr>
      <th scope="row">
        <Show
          when={props.result.message_id}
          fallback={<EventLink id={props.result.event_id ?? ""} />}
        >
          {(id) => (
            <a href={deadLetterPath(id())}>
              <Id text={props.result.event_id ?? id()} />
            </a>
          )}
        </Show>
        <Guessed of={props.result} />
      </th>
      <td class="job-result">
        {[...describeOutcome(props.result, props.job), props.result.error]
          .filter(Boolean)
          .join(" · ")}
        <Show when={props.result.other_job_id}>
          {(id) => (
            <>
              {" · "}
              <JobLink id={id()}>{t().jobs.otherJob}</JobLink>
            </>
          )}
        </Show>
      </td>
      <td>
        <Moment at={props.result.at} />
      </td>
    </tr>
  );
}
