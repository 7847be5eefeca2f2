import { useParams } from "@solidjs/router";
import type { BodyCheck, DeadLetterDetail } from "@todoke/api/contract";
import { createSignal, For, type JSX, Show } from "solid-js";
import { api, ask, until } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../elements/button.tsx";
import { Loaded, ProblemNote } from "../../elements/loaded.tsx";
import { Fact, Facts, Panel } from "../../elements/panel.tsx";
import { Pill } from "../../elements/pill.tsx";
import { CodeBlock, EventLink, Id, Moment } from "../../elements/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { TextArea } from "../../forms/fields.tsx";
import { PageHead } from "../../frame/page-head.tsx";
import { Advice, DeadLetterPill, reasonTitle } from "../../rows/dead-letter-table.tsx";
import { has } from "../../state/session.ts";
import { indentJson } from "../../text/indent-json.ts";
import { moment, t } from "../../text/text.ts";
import { JobLink, untilAccepted } from "../activity/jobs.tsx";
import { DeadLetterActions } from "./actions.tsx";

const routes = api["dead-letters"][":message_id"];
const paramOf = (id: string) => ({ param: { message_id: encodeURIComponent(id) } });

/** A producer controls the text of an error, so only SNS's own confirmation URL becomes a link. */
const CONFIRMATION_URL =
  /https:\/\/sns\.[a-z]{2}(-[a-z]+)+-\d\.amazonaws\.com\/\?Action=ConfirmSubscription&\S+$/;

/** One dead letter: why it failed, its message, its history, and the actions on it. */
export function DeadLetterPage(): JSX.Element {
  const params = useParams<{ id: string }>();
  return (
    <Show when={params.id} keyed>
      {(id) => <Details id={decodeURIComponent(id)} />}
    </Show>
  );
}

function Details(props: { id: string }): JSX.Element {
  const { id } = props; // Constant: another value creates the component again.
  const words = () => t().deadLetters;
  const polled = createPolled(`dead letter ${id}`, (signal) =>
    ask(routes.$get(paramOf(id), until(signal))),
  );
  const kind = () => polled.data?.kind ?? "dead_letter";
  const name = () => polled.data?.event_id ?? id;
  const [correcting, setCorrecting] = createSignal(false);
  return (
    <>
      <PageHead
        title={name()}
        heading={<Id whole text={name()} />}
        above={
          <a class="above" href={`/dead-letters?kind=${kind()}`}>
            {words().kinds[kind()]}
          </a>
        }
      />
      <Loaded of={polled}>
        {(one) => (
          <div class="stack dead-letter-page">
            <div class="line">
              <DeadLetterPill of={one()} />
              <DeadLetterActions
                kind={kind()}
                status={one().status}
                count={1}
                filter={{ message_ids: [id] }}
              >
                <Show when={kind() === "dead_letter"}>
                  <Button needs="operator" onPress={() => setCorrecting(true)}>
                    {words().correct} …
                  </Button>
                </Show>
              </DeadLetterActions>
            </div>
            <Failure of={one()} />
            <Panel title={words().message}>
              <Show when={one().body} fallback={<p class="quiet">{whyNoBody(one())}</p>}>
                {(body) => (
                  <>
                    <CodeBlock
                      label={one().corrected ? words().correctedBody : words().originalBody}
                      text={indentJson(body())}
                    />
                    <Show when={one().corrected}>
                      <OriginalBody id={id} />
                    </Show>
                    <Show when={Object.keys(one().attributes ?? {}).length > 0}>
                      <CodeBlock
                        label={words().attributes}
                        text={JSON.stringify(one().attributes, null, 2)}
                      />
                    </Show>
                    <Show when={one().body_expires_at}>
                      {(at) => <p class="quiet small">{words().keptUntil(moment(at()))}</p>}
                    </Show>
                  </>
                )}
              </Show>
            </Panel>
            <History entries={one().history} />
            <Show when={correcting()}>
              <CorrectDialog of={one()} onClose={() => setCorrecting(false)} />
            </Show>
          </div>
        )}
      </Loaded>
    </>
  );
}

function whyNoBody({ erased_at }: DeadLetterDetail): string {
  if (erased_at) return t().erase.erasedAt(moment(erased_at));
  return has("operator") ? t().deadLetters.bodyExpired : t().deadLetters.bodyHidden;
}

function Failure(props: { of: DeadLetterDetail }): JSX.Element {
  const words = () => t().deadLetters;
  return (
    <Panel title={reasonTitle(props.of.reason)} note={props.of.reason}>
      <p class="mono">{props.of.detail}</p>
      <Show when={props.of.status === "open"}>
        <Advice reason={props.of.reason} error={props.of.detail} />
      </Show>
      <Show when={props.of.detail?.match(CONFIRMATION_URL)}>
        {(url) => (
          <a href={url()[0]} target="_blank" rel="noreferrer">
            {words().confirmSubscription}
          </a>
        )}
      </Show>
      <Facts>
        <Show when={props.of.state && props.of.event_id}>
          {(id) => (
            <Fact name={words().recordedEvent}>
              <EventLink whole id={id()} />
            </Fact>
          )}
        </Show>
        <For
          each={
            [
              "event_type",
              "subscriber",
              "message_id",
              "receive_count",
              "version",
              "code_sha256",
            ] as const
          }
        >
          {(name) => (
            <Show when={props.of[name]}>
              <Fact name={words().fields[name]}>{props.of[name]}</Fact>
            </Show>
          )}
        </For>
      </Facts>
    </Panel>
  );
}

function OriginalBody(props: { id: string }): JSX.Element {
  const { id } = props; // Constant: another value creates the component again.
  const load = (signal: AbortSignal) => ask(routes.original.$get(paramOf(id), until(signal)));
  const original = createPolled(`original ${id}`, load, "once");
  return (
    <Loaded of={original}>
      {(known) => (
        <CodeBlock label={t().deadLetters.originalBody} text={indentJson(known().body)} />
      )}
    </Loaded>
  );
}

function History(props: { entries: DeadLetterDetail["history"] }): JSX.Element {
  return (
    <Panel flush title={t().deadLetters.history}>
      <ol>
        <For each={props.entries}>
          {(entry) => (
            <li class="row entry">
              <Moment at={entry.at} />
              <div>
                <p>
                  <strong>{t().deadLetters.steps[entry.action]}</strong>{" "}
                  {entry.actor
                    ? `${t().activity.by(entry.actor)} ${t().activity.because(entry.reason ?? "")}`
                    : reasonTitle(entry.reason ?? "")}
                </p>
                <p class="mono small">{entry.detail}</p>
                <Show when={entry.actor && entry.job_id}>{(id) => <JobLink id={id()} />}</Show>
              </div>
            </li>
          )}
        </For>
      </ol>
    </Panel>
  );
}

/** Edits the body. It can be sent after the consumer has been asked about exactly this text. */
function CorrectDialog(props: { of: DeadLetterDetail; onClose: () => void }): JSX.Element {
  const words = () => t().deadLetters;
  const { message_id, revision } = props.of;
  const [body, setBody] = createSignal(indentJson(props.of.body ?? ""));
  const [busy, setBusy] = createSignal(false);
  const [checked, setChecked] = createSignal<
    Partial<BodyCheck> & { body: string; error?: unknown }
  >();
  const result = () => (checked()?.body === body() ? checked() : undefined);
  async function check(): Promise<void> {
    const json = { body: body() };
    setBusy(true);
    const answer = ask(routes.check.$post({ ...paramOf(message_id), json, header: {} }));
    setChecked({ ...json, ...(await answer.catch((error: unknown) => ({ error }))) });
    setBusy(false);
  }
  return (
    <ActionDialog
      title={words().correct}
      submit={words().correct}
      icon="send"
      needs="operator"
      refusal={result() ? undefined : words().checkFirst}
      onClose={props.onClose}
      act={(reason, once) => {
        const json = { body: body(), reason, revision };
        return untilAccepted(ask(routes.correct.$post({ ...paramOf(message_id), json, ...once })));
      }}
    >
      <TextArea
        mono
        rows={12}
        label={words().message}
        hint={words().checkFirst}
        value={body()}
        onInput={setBody}
      />
      <div>
        <Button icon="check" busy={busy()} onPress={() => void check()}>
          {words().check}
        </Button>
      </div>
      <div role="status">
        <For each={result()?.events}>
          {({ result: verdict, reason, event_type, event_id, detail, id_taken }) => (
            <p>
              <Pill tone={verdict === "refused" ? "bad" : "good"}>
                {verdict === "refused" ? reasonTitle(reason ?? "") : words().verdicts[verdict]}
              </Pill>{" "}
              {event_type} {event_id} {detail} {id_taken && words().idTaken}
            </p>
          )}
        </For>
      </div>
      <Show when={result()?.error}>{(error) => <ProblemNote error={error()} />}</Show>
    </ActionDialog>
  );
}
