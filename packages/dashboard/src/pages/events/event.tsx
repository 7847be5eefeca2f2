import { useParams } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type {
  BusinessRow,
  Event,
  EventDetail,
  EventPayload,
  EventState,
  RetryingEvent,
} from "@todoke/operations/contract";
import { createSignal, For, Show, untrack } from "solid-js";
import { api, now, Refused, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { Icon } from "../../components/icon.tsx";
import { Empty, Loaded, Skeleton } from "../../components/loaded.tsx";
import { Fact, Facts, Panel } from "../../components/panel.tsx";
import { Pill } from "../../components/pill.tsx";
import { StatePill } from "../../components/states.tsx";
import { CodeBlock, Id } from "../../components/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { BackLink } from "../../layout/back-link.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { EventChain } from "../../rows/chain.tsx";
import { DeadLetterTable } from "../../rows/dead-letter-table.tsx";
import { RetryingTable } from "../../rows/retrying-table.tsx";
import { describePause } from "../../rows/sweeper-pause.ts";
import { createShortcuts } from "../../state/keyboard.ts";
import { hasRole } from "../../state/session.ts";
import { addWarning } from "../../state/toasts.ts";
import { moment, relative, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { RunAgainDialog } from "../activity/run-again.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";
import { describeDelivery } from "./delivery.ts";
import { EventTimers } from "./event-timers.tsx";
import { MissingEvent } from "./missing-event.tsx";
import { createDeliveries, Timeline } from "./timeline.tsx";
import { findUnrecordedState } from "./unrecorded.ts";

/**
 * The page of one event: its state, timeline, notification and business rows, and the actions on
 * it.
 */
export function EventPage(): JSX.Element {
  const params = useParams<{ id: string }>();
  return (
    <Show keyed when={params.id}>
      {(id) => <OneEvent id={id} />}
    </Show>
  );
}

function OneEvent(props: { id: string }): JSX.Element {
  const param = { event_id: encodeURIComponent(props.id) };
  const detail = createPolled(undefined, (signal) =>
    sendRequest(
      api.events[":event_id"].$get(
        { param, query: { include: "receipt" } },
        withAbortSignal(signal),
      ),
    ),
  );
  const retrying = createPolled(undefined, (signal) =>
    sendRequest(api.events[":event_id"].retrying.$get({ param }, withAbortSignal(signal))),
  );
  const retries = () => retrying.data?.items ?? [];
  const event = () => detail.data?.event;
  const deliveries = createDeliveries(() => detail.data);
  /**
   * The deliveries that subscribers have not finished. "Sent" only says that SNS has the
   * notification.
   */
  const unfinished = () =>
    (deliveries()?.data?.items ?? [])
      .map((delivery) => describeDelivery(delivery, retries()))
      .filter(({ tone }) => tone !== "good" && tone !== "idle");
  /** The timeline shows these, so the tables of the page leave them out. */
  const shownErrors = () => unfinished().flatMap(({ error }) => error ?? []);
  // An undelivered notification has its own copy, which outlives the inbox row.
  const canSend = () =>
    event()
      ? event()?.state !== "no_notification" && !event()?.erased_at
      : detail.data?.dead_letters.some(
          (deadLetter) => deadLetter.kind === "undelivered" && deadLetter.status === "open",
        );
  const [openDialog, setOpenDialog] = createSignal<"send" | "restart">();
  const [rerunSubscriber, setRerunSubscriber] = createSignal<string>();
  const close = () => setOpenDialog(undefined);
  createShortcuts({
    keys: "r",
    group: "list",
    label: () => t().sendAgain.open,
    run: () => canSend() && hasRole("operator") && setOpenDialog("send"),
  });
  const isMissing = () =>
    detail.error instanceof Refused && detail.error.problem.code === "not_found";
  return (
    <>
      <PageHead
        title={props.id}
        heading={<Id whole text={props.id} />}
        above={<BackLink href="/events">{t().frame.places.events}</BackLink>}
        beside={
          <Show when={detail.data}>
            {/* Without an inbox row, it has expired, or `todoke mark-applied` stored only a receipt. */}
            <Show
              when={event() || !detail.data?.receipt?.marked}
              fallback={<Pill tone="idle">{t().event.marked}</Pill>}
            >
              <StatePill state={event()?.state ?? findUnrecordedState(detail.data) ?? "expired"} />
            </Show>
            <For each={unfinished()}>{({ tone, title }) => <Pill tone={tone}>{title}</Pill>}</For>
            <Show when={deliveries()?.error}>
              <Pill tone="unknown">{t().event.subscribersUnknown}</Pill>
            </Show>
            <span class="quiet small">{formatTtl(event())}</span>
          </Show>
        }
        actions={
          <Show when={canSend()}>
            <Show when={event()?.state === "parked"}>
              <Button needs="operator" onPress={() => setOpenDialog("restart")}>
                {t().event.restart}
              </Button>
            </Show>
            <Button
              icon="send"
              look={["parked", "stale"].includes(event()?.state ?? "") ? "main" : "plain"}
              needs="operator"
              onPress={() => setOpenDialog("send")}
            >
              {t().sendAgain.open}
            </Button>
          </Show>
        }
      />
      <JobsUnderWay about="event" />
      <Show
        when={isMissing()}
        fallback={
          <>
            <Retries events={retries()} shownErrors={shownErrors()} />
            <Loaded of={detail}>
              {(eventDetail) => (
                <Details detail={eventDetail()} shownErrors={shownErrors()}>
                  <Timeline
                    detail={eventDetail()}
                    retries={retries()}
                    deliveries={deliveries()}
                    onRunAgain={setRerunSubscriber}
                  />
                </Details>
              )}
            </Loaded>
          </>
        }
      >
        <Show when={retrying.data || retrying.error} fallback={<Skeleton />}>
          <Show
            when={retries().some(({ reader }) => reader === "consumer")}
            fallback={<MissingEvent id={props.id} />}
          >
            <Empty kind="nothing" title={t().retrying.notRecorded}>
              <p>{t().retrying.notRecordedBody}</p>
            </Empty>
          </Show>
          <Retries events={retries()} />
          <EventChain id={props.id} />
        </Show>
      </Show>
      <Show when={openDialog() === "send"}>
        <SendAgainDialog event={event() ?? { event_id: props.id }} onClose={close} />
      </Show>
      <Show when={rerunSubscriber()}>
        <RunAgainDialog
          event={{ event_id: props.id }}
          subscriber={rerunSubscriber()}
          onClose={() => setRerunSubscriber(undefined)}
        />
      </Show>
      <Show when={openDialog() === "restart"}>
        <ActionDialog
          title={t().event.restarting.title}
          submit={t().event.restarting.submit}
          needs="operator"
          onClose={close}
          act={async (reason, idempotency) => {
            const json = { reason };
            await sendRequest(
              api.events[":event_id"].unpark.$post({ param, json, ...idempotency }),
            );
            return addWarning({ tone: "good", text: t().event.restarting.done }, describePause());
          }}
        >
          <p>{t().event.restarting.body}</p>
        </ActionDialog>
      </Show>
    </>
  );
}

function Retries(props: {
  events: readonly RetryingEvent[];
  shownErrors?: readonly string[];
}): JSX.Element {
  return (
    <Show when={props.events.length > 0}>
      <Panel flush title={t().frame.places.retrying}>
        <RetryingTable {...props} />
      </Panel>
    </Show>
  );
}

function explainMissingRow(detail: EventDetail): string {
  const words = t().event;
  if (findUnrecordedState(detail)) return words.unrecordedBody;
  return detail.receipt?.marked ? words.markedBody : words.expiredBody;
}

function Details(props: {
  detail: EventDetail;
  shownErrors: readonly string[];
  children: JSX.Element;
}): JSX.Element {
  const event = () => props.detail.event;
  return (
    <div class="columns">
      <div class="stack">
        <Panel title={t().event.timeline}>
          <Show when={!event()}>
            <p class="quiet">{explainMissingRow(props.detail)}</p>
          </Show>
          {props.children}
        </Panel>
        <EventChain id={props.detail.event_id} />
        <Show when={props.detail.timers}>{(timers) => <EventTimers timers={timers()} />}</Show>
        <Show when={props.detail.dead_letters.length > 0}>
          <Panel flush title={t().search.deadLetters}>
            <DeadLetterTable letters={props.detail.dead_letters} shownErrors={props.shownErrors} />
          </Panel>
        </Show>
        <Show when={event()?.erased_at}>
          {(at) => <p class="panel row">{t().erase.erasedAt(moment(at()))}</p>}
        </Show>
        <Show when={!event()?.erased_at && props.detail.payload}>
          {(payload) => (
            <Payload eventId={props.detail.event_id} payload={payload()} state={event()?.state} />
          )}
        </Show>
      </div>
      <div class="stack">
        <Show when={!event()?.erased_at && event()}>
          {(storedEvent) => <Ttl event={storedEvent()} />}
        </Show>
        <Origin detail={props.detail} />
      </div>
    </div>
  );
}

// Notification and business rows

function Payload(props: {
  eventId: string;
  payload: EventPayload;
  state: EventState | undefined;
}): JSX.Element {
  const words = () => t().event;
  return (
    <>
      <Show when={props.state !== "no_notification"}>
        <Panel title={props.state === "sent" ? words().published : words().toBePublished}>
          <Show
            when={props.payload.notification}
            fallback={<p class="quiet">{words().nothingToPublish}</p>}
          >
            {(notification) => (
              <>
                <Facts>
                  <Show when={notification().subject}>
                    {(subject) => <Fact name={words().subject}>{subject()}</Fact>}
                  </Show>
                  <For each={Object.entries(notification().attributes)}>
                    {([name, value]) => (
                      <Fact name={name}>
                        <Id whole text={value} />
                      </Fact>
                    )}
                  </For>
                </Facts>
                <CodeBlock label={words().body} text={notification().body} />
              </>
            )}
          </Show>
        </Panel>
      </Show>
      <Panel title={words().rows}>
        <For each={props.payload.rows} fallback={<p class="quiet">{words().noRows}</p>}>
          {(row, index) => (
            <Show when={row.omitted} fallback={<RowItem row={row} />}>
              <OmittedRow row={row} eventId={props.eventId} index={index()} />
            </Show>
          )}
        </For>
      </Panel>
      <details class="panel raw">
        <summary>{words().raw}</summary>
        <CodeBlock label="ProcessedEvents" text={props.payload.raw} />
      </details>
    </>
  );
}

const RowName = (props: { row: BusinessRow }): JSX.Element => (
  <>
    {props.row.table} <Id whole text={props.row.key} />{" "}
  </>
);

function RowItem(props: { row: BusinessRow }): JSX.Element {
  return (
    <Show
      when={props.row.item}
      fallback={
        <p>
          <RowName row={props.row} />
          <span class="quiet">{t().event[props.row.unreadable ? "unreadable" : "rowGone"]}</span>
        </p>
      }
    >
      {(item) => <CodeBlock text={item()} label={<RowName row={props.row} />} />}
    </Show>
  );
}

/** A row that did not fit in the response for the event. It is loaded on request. */
function OmittedRow(props: { row: BusinessRow; eventId: string; index: number }): JSX.Element {
  const [isWanted, setWanted] = createSignal(false);
  function Row(): JSX.Element {
    const param = untrack(() => ({
      event_id: encodeURIComponent(props.eventId),
      index: String(props.index),
    }));
    const row = createPolled(
      undefined,
      (signal) =>
        sendRequest(
          api.events[":event_id"].rows[":index"].$get({ param }, withAbortSignal(signal)),
        ),
      "once",
    );
    return <Loaded of={row}>{(loadedRow) => <RowItem row={loadedRow()} />}</Loaded>;
  }
  return (
    <Show when={!isWanted()} fallback={<Row />}>
      <p>
        <RowName row={props.row} />
        <Button small onPress={() => setWanted(true)}>
          {t().event.loadRow}
        </Button>
      </p>
    </Show>
  );
}

// Side panels

/** "Expires in 29d" */
function formatTtl(event: Event | undefined): string | undefined {
  if (event === undefined || event.erased_at) return undefined;
  const words = t().event.ttl;
  if (event.ttl === undefined) return event.keep ? words.kept : words.none;
  const at = new Date(event.ttl * 1_000);
  return (at.getTime() > now() ? words.left : words.passed)(relative(at.toISOString()));
}

/** When the inbox row expires and what that means, or why it does not expire. */
function Ttl(props: { event: Event }): JSX.Element {
  const words = () => t().event.ttl;
  return (
    <Panel title={words().title}>
      <Show
        when={props.event.ttl !== undefined}
        fallback={<p class="quiet small">{words()[props.event.keep ? "keptWhy" : "noneWhy"]}</p>}
      >
        <Facts>
          <Fact name={t().event.steps.expires}>{moment((props.event.ttl ?? 0) * 1_000)}</Fact>
        </Facts>
        <p class="quiet small">{words().background}</p>
        <p class="quiet small">{words().afterwards}</p>
      </Show>
    </Panel>
  );
}

function Origin(props: { detail: EventDetail }): JSX.Element {
  const words = () => t().event.facts;
  const facts = () => {
    const { event, source, payload } = props.detail;
    return [
      [words().event_type, (event ?? props.detail.receipt)?.event_type],
      [words().message_id, source?.message_id],
      [words().group_id, payload?.group_id],
      [words().trace_id, source?.trace_id],
      [words().sns_message_id, event?.message_id],
    ] as const;
  };
  return (
    <Panel
      title={words().title}
      actions={
        <Show when={props.detail.log_url}>
          {(url) => (
            <a
              class="button button-quiet button-small"
              href={url()}
              target="_blank"
              rel="noreferrer"
            >
              {words().logs} <Icon name="external" size={13} />
            </a>
          )}
        </Show>
      }
    >
      <Facts>
        <For each={facts().filter(([, value]) => value)}>
          {([name, value]) => (
            <Fact name={name}>
              <Id whole copy text={value ?? ""} />
            </Fact>
          )}
        </For>
      </Facts>
      <a class="small" href={`/search?${new URLSearchParams({ text: props.detail.event_id })}&all`}>
        {t().event.searchIt}
      </a>
    </Panel>
  );
}
