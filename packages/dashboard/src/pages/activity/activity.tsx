import type { JSX } from "@solidjs/web";
import type { AuditEntry } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createList } from "../../api/list.ts";
import { computePollSeconds } from "../../api/live.ts";
import { ExportButton } from "../../components/export.tsx";
import { Empty, ListError, Skeleton } from "../../components/loaded.tsx";
import { More } from "../../components/table.tsx";
import { EventLink, Id, Moment } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { deadLetterPath } from "../../rows/dead-letter-table.tsx";
import { moment, number, t } from "../../text/text.ts";
import { formatActionTitle, formatSelection } from "./job-names.ts";
import { JobLink, JobProgress } from "./jobs.tsx";

/** The log of manual actions, with the progress of their jobs. */
export function ActivityPage(): JSX.Element {
  const { list, isLoading, more, reload } = createList<AuditEntry, "id">({
    name: "activity",
    idField: "id",
    fetchPage: ({ cursor }, signal) =>
      sendRequest(api.activity.$get({ query: { cursor } }, withAbortSignal(signal))),
    follows: true,
    everySeconds: ({ total }) => computePollSeconds(total),
  });
  return (
    <>
      <PageHead
        title={t().frame.places.activity}
        beside={
          <Show when={list.total}>
            {(total) => <span class="quiet">{t().common.total(number(total()))}</span>}
          </Show>
        }
        actions={
          <ExportButton
            name="activity"
            columns={[
              "at",
              "action",
              "actor",
              "reason",
              "event_id",
              "job_id",
              "target",
              "up_to",
              "until",
              "selection",
              "publishing_failed",
            ]}
            load={async (cursor, signal) => {
              const page = await sendRequest(
                api.activity.$get({ query: { cursor, limit: "200" } }, withAbortSignal(signal)),
              );
              return {
                ...page,
                items: page.items.map((entry) => ({
                  ...entry,
                  job_id: entry.job?.id,
                  selection: entry.job && formatSelection(entry.job),
                })),
              };
            }}
          />
        }
      />
      <ListError list={list} onRetry={reload} />
      <Show when={list.loaded} fallback={list.error ? undefined : <Skeleton lines={6} />}>
        <Show
          when={list.items.length > 0}
          fallback={
            <Empty kind="nothing" title={t().activity.none}>
              <p>{t().activity.noneBody}</p>
            </Empty>
          }
        >
          <ol class="panel">
            <For each={list.items}>{(entry) => <Entry entry={entry} />}</For>
          </ol>
          <More
            more={list.next !== undefined}
            busy={isLoading()}
            end={t().activity.whole}
            onMore={() => void more()}
          />
        </Show>
      </Show>
    </>
  );
}

/** A correction links the event that it has recorded, and until then its dead letter. */
const linksDeadLetter = ({ action, event_id }: AuditEntry): boolean =>
  action === "dead_letters.correct"
    ? event_id === undefined
    : /^(dead_letters|undelivered)\./.test(action);

function Entry(props: { entry: AuditEntry }): JSX.Element {
  return (
    <li class="row entry">
      <div class="entry-when">
        <Moment at={props.entry.at} />
        <span class="quiet small">
          <Moment at={props.entry.at} as="nearly" />
        </span>
      </div>
      <div>
        <p>
          <strong>
            {formatActionTitle({ ...props.entry, kind: props.entry.job?.selection?.kind })}
          </strong>{" "}
          <Show
            when={linksDeadLetter(props.entry) && props.entry.target}
            fallback={props.entry.event_id && <EventLink whole id={props.entry.event_id} />}
          >
            {(id) => (
              <a href={deadLetterPath(id())}>
                <Id whole text={props.entry.event_id ?? id()} />
              </a>
            )}
          </Show>
          <Show when={props.entry.until}>{(at) => t().activity.until(moment(at()))}</Show>
          <Show when={props.entry.up_to}>
            {(at) => (
              <>
                <code>{props.entry.target}</code> {t().lostWork.upTo(moment(at()))}
              </>
            )}
          </Show>
        </p>
        <p class="quiet">
          {t().activity.by(props.entry.actor)}
          <Show when={props.entry.reason}>
            {(reason) => <> {t().activity.because(reason())}</>}
          </Show>
        </p>
        <Show when={props.entry.job}>
          {(job) => (
            <>
              <JobProgress job={job()} />
              <JobLink id={job().id} />
            </>
          )}
        </Show>
      </div>
    </li>
  );
}
