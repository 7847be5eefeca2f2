import { useParams } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { isMissed, lacksNotification } from "@todoke/i18n/format/reasons";
import type { DeadLetterDetail } from "@todoke/operations/contract";
import { createSignal, For, Show, untrack } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { Loaded } from "../../components/loaded.tsx";
import { Fact, Facts, Panel } from "../../components/panel.tsx";
import { CodeBlock, EventLink, Id, Moment } from "../../components/values.tsx";
import { BackLink } from "../../layout/back-link.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { DeadLetterChain } from "../../rows/chain.tsx";
import { CommittedRowsNote } from "../../rows/committed-rows.tsx";
import {
  Advice,
  DeadLetterPill,
  describeReason,
  EarlierAttemptAdvice,
} from "../../rows/dead-letter-table.tsx";
import { Guessed } from "../../rows/guessed.tsx";
import { hasRole } from "../../state/session.ts";
import { indentJson } from "../../text/indent-json.ts";
import { splitSnsEnvelope } from "../../text/message-body.ts";
import { moment, t } from "../../text/text.ts";
import { JobLink } from "../activity/jobs.tsx";
import { DeadLetterActions, nameDeadLetter } from "./actions.tsx";
import { BodyDiff } from "./body-diff.tsx";
import { CorrectDialog } from "./correct-dialog.tsx";

const routes = api["dead-letters"][":message_id"];
const toRouteParams = (id: string) => ({ param: { message_id: encodeURIComponent(id) } });

/** A producer controls the text of an error, so only SNS's own confirmation URL becomes a link. */
const CONFIRMATION_URL =
  /https:\/\/sns\.[a-z]{2}(-[a-z]+)+-\d\.amazonaws\.com\/\?Action=ConfirmSubscription&\S+/;

/** One dead letter: why it failed, its message, its history, and the actions on it. */
export function DeadLetterPage(): JSX.Element {
  const params = useParams<{ id: string }>();
  return (
    <Show when={params.id} keyed>
      {(id) => <Details id={id} />}
    </Show>
  );
}

function Details(props: { id: string }): JSX.Element {
  const { id } = props; // Constant: another value creates the component again.
  const words = () => t().deadLetters;
  const polled = createPolled(undefined, (signal) =>
    sendRequest(routes.$get(toRouteParams(id), withAbortSignal(signal))),
  );
  const kind = () => polled.data?.kind ?? "dead_letter";
  const name = () => polled.data?.event_id ?? id;
  const [correcting, setCorrecting] = createSignal(false);
  return (
    <>
      <PageHead
        title={polled.data ? nameDeadLetter(polled.data) : id}
        heading={<Id whole text={name()} />}
        above={<BackLink href={`/dead-letters?kind=${kind()}`}>{words().kinds[kind()]}</BackLink>}
        beside={
          <Show when={polled.data}>
            {(deadLetter) => (
              <>
                <Guessed of={deadLetter()} />
                <DeadLetterPill of={deadLetter()} />
              </>
            )}
          </Show>
        }
        actions={
          <Show when={polled.data}>
            {(deadLetter) => (
              <DeadLetterActions
                hidesCount
                kind={kind()}
                status={deadLetter().status}
                cannotBeSent={lacksNotification(deadLetter())}
                count={1}
                filter={{ message_ids: [id] }}
                causes={[deadLetter()]}
                name={nameDeadLetter(deadLetter())}
              >
                <Show when={kind() === "dead_letter"}>
                  <Button needs="operator" onPress={() => setCorrecting(true)}>
                    {words().correct} …
                  </Button>
                </Show>
              </DeadLetterActions>
            )}
          </Show>
        }
      />
      <Loaded of={polled}>
        {(deadLetter) => (
          <div class="stack dead-letter-page">
            <Show when={deadLetter().event_id_guessed}>
              <p class="quiet">{words().guessedBody}</p>
            </Show>
            <RedriveResult of={deadLetter()} />
            <Failure of={deadLetter()} />
            <Panel title={words().message}>
              <Show
                when={!lacksNotification(deadLetter()) && deadLetter().body}
                fallback={<p class="quiet">{explainMissingBody(deadLetter())}</p>}
              >
                {(body) => (
                  <>
                    <Body
                      label={deadLetter().corrected ? words().correctedBody : words().originalBody}
                      body={body()}
                    />
                    <Show when={deadLetter().corrected}>
                      <WithOriginal id={id}>
                        {(original) => <Body label={words().originalBody} body={original} />}
                      </WithOriginal>
                    </Show>
                    <Show when={Object.keys(deadLetter().attributes ?? {}).length > 0}>
                      <CodeBlock
                        label={words().attributes}
                        text={JSON.stringify(deadLetter().attributes, null, 2)}
                      />
                    </Show>
                    <Show when={deadLetter().body_expires_at}>
                      {(at) => <p class="quiet small">{words().keptUntil(moment(at()))}</p>}
                    </Show>
                  </>
                )}
              </Show>
            </Panel>
            <DeadLetterChain id={id} />
            <History of={deadLetter()} />
            <details class="panel raw">
              <summary>{words().technical}</summary>
              <Facts>
                <Fields
                  of={deadLetter()}
                  names={["reason", "message_id", "receive_count", "version", "code_sha256"]}
                />
              </Facts>
            </details>
            <Show when={correcting()}>
              <CorrectDialog
                of={deadLetter()}
                reload={polled.ask}
                onClose={() => setCorrecting(false)}
              />
            </Show>
          </div>
        )}
      </Loaded>
    </>
  );
}

function explainMissingBody({ erased_at, error_case }: DeadLetterDetail): string {
  if (lacksNotification({ error_case })) return t().event.expiredBody;
  if (erased_at) return t().erase.erasedAt(moment(erased_at));
  return hasRole("operator") ? t().deadLetters.bodyExpired : t().deadLetters.bodyHidden;
}

/** What became of the latest redrive. One that fails again changes nothing else at the page's top. */
function RedriveResult(props: { of: DeadLetterDetail }): JSX.Element {
  const words = () => t().deadLetters;
  const redrive = () => {
    const entry = props.of.history.findLast(({ actor }) => actor !== undefined);
    return entry?.action === "redriven" || entry?.action === "corrected" ? entry : undefined;
  };
  function describeResult(): string {
    const last = props.of.history.at(-1);
    if (props.of.queued || last === undefined || last.actor) return words().redrive.waiting;
    return last.action === "failed"
      ? words().redrive.failed(describeReason(last.reason ?? ""))
      : words().redrive.ended(words().steps[last.action]);
  }
  return (
    <Show when={redrive()}>
      {(entry) => (
        <p class={{ caution: props.of.status === "open" }} role="status">
          {words().redrive.by(entry().actor ?? "", moment(entry().at))}{" "}
          <strong>{describeResult()}</strong>
        </p>
      )}
    </Show>
  );
}

function Failure(props: { of: DeadLetterDetail }): JSX.Element {
  const words = () => t().deadLetters;
  return (
    <Panel title={describeReason(props.of.reason, props.of.error_case)}>
      <Show when={!isMissed(props.of)}>
        <p class="mono">{props.of.detail}</p>
      </Show>
      <CommittedRowsNote of={props.of} />
      <Show when={props.of.status === "open"}>
        <EarlierAttemptAdvice of={props.of} />
        {/* The usual advice is to send it again. In these two cases, it can never finish. */}
        <Show when={props.of.stored_refusal !== "erased" && !props.of.once_repeated}>
          <Advice
            reason={props.of.reason}
            error_case={props.of.error_case}
            sender={props.of.sender}
          />
        </Show>
      </Show>
      <Show
        when={
          props.of.error_case === "unconfirmed_subscription" &&
          props.of.detail?.match(CONFIRMATION_URL)
        }
      >
        {(url) => (
          <a href={url()[0]} target="_blank" rel="noreferrer">
            {words().confirmSubscription}
          </a>
        )}
      </Show>
      <Facts>
        <Show when={props.of.state && props.of.event_id}>
          {(id) => (
            <Fact
              name={words()[props.of.event_id_guessed ? "eventWithGuessedId" : "recordedEvent"]}
            >
              <EventLink whole id={id()} />
            </Fact>
          )}
        </Show>
        <Show when={props.of.recorded_at}>
          <Fact name={t().events.columns.recorded_at}>
            <Moment at={props.of.recorded_at} />
          </Fact>
        </Show>
        <Show when={props.of.first_failed_at}>
          <Fact name={words().firstFailed}>
            <Moment at={props.of.first_failed_at} />
          </Fact>
        </Show>
        <Fields of={props.of} names={["event_type", "subscriber"]} />
      </Facts>
    </Panel>
  );
}

/** The fields that have a value. */
function Fields(props: {
  of: DeadLetterDetail;
  names: readonly (keyof ReturnType<typeof t>["deadLetters"]["fields"])[];
}): JSX.Element {
  return (
    <For each={props.names}>
      {(name) => (
        <Show when={props.of[name]}>
          <Fact name={t().deadLetters.fields[name]}>{props.of[name]}</Fact>
        </Show>
      )}
    </For>
  );
}

/** Loads the body as the producer sent it. */
function WithOriginal(props: { id: string; children: (body: string) => JSX.Element }): JSX.Element {
  const id = untrack(() => props.id); // Constant: another value creates the component again.
  const load = (signal: AbortSignal) =>
    sendRequest(routes.original.$get(toRouteParams(id), withAbortSignal(signal)));
  const original = createPolled(undefined, load, "once");
  return <Loaded of={original}>{(response) => props.children(response().body)}</Loaded>;
}

/**
 * A message body. For an SNS envelope, it shows the unescaped payload, and the whole envelope on
 * request.
 */
function Body(props: { label: string; body: string }): JSX.Element {
  const whole = () => <CodeBlock label={props.label} text={indentJson(props.body)} />;
  return (
    <Show when={splitSnsEnvelope(props.body)} fallback={whole()}>
      {(sns) => (
        <>
          <CodeBlock
            label={`${props.label} · ${t().deadLetters.snsPayload}`}
            text={indentJson(sns().payload)}
          />
          <details class="envelope">
            <summary>{t().deadLetters.wholeEnvelope}</summary>
            {whole()}
          </details>
        </>
      )}
    </Show>
  );
}

/**
 * Whether the entry says that the sweeper found a missed notification. Only `failed` has a reason
 * code: the reason of any other action is an operator's text.
 */
const isMissedEntry = (entry: DeadLetterDetail["history"][number]): boolean =>
  entry.action === "failed" && isMissed(entry);

function History(props: { of: DeadLetterDetail }): JSX.Element {
  /** Only the body of the latest correction is stored. */
  const correctedBodyAt = (index: number) =>
    props.of.corrected &&
    index === props.of.history.findLastIndex(({ action }) => action === "corrected") &&
    props.of.body;
  return (
    <Panel flush title={t().deadLetters.history}>
      <ol>
        <For each={props.of.history}>
          {(entry, index) => (
            <li class="row entry">
              <Moment at={entry.at} />
              <div>
                <p>
                  <strong>
                    {isMissedEntry(entry) ? t().missed.found : t().deadLetters.steps[entry.action]}
                  </strong>{" "}
                  {entry.actor
                    ? `${t().activity.by(entry.actor)} ${t().activity.because(entry.reason ?? "")}`
                    : describeReason(entry.reason ?? "")}
                </p>
                <p class="mono small">{!isMissedEntry(entry) && entry.detail}</p>
                <Show when={correctedBodyAt(index())}>
                  {(corrected) => (
                    <WithOriginal id={props.of.message_id}>
                      {(original) => (
                        <BodyDiff
                          caption={t().deadLetters.changes}
                          original={original}
                          corrected={corrected()}
                        />
                      )}
                    </WithOriginal>
                  )}
                </Show>
                <Show when={entry.actor && entry.job_id}>{(id) => <JobLink id={id()} />}</Show>
              </div>
            </li>
          )}
        </For>
      </ol>
    </Panel>
  );
}
