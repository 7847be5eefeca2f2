import type { JSX } from "@solidjs/web";
import type { BodyCheck, DeadLetterDetail } from "@todoke/operations/contract";
import { createMemo, createSignal, For, Show, untrack } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { Button } from "../../components/button.tsx";
import { ProblemNote } from "../../components/loaded.tsx";
import { Pill } from "../../components/pill.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox, TextArea } from "../../forms/fields.tsx";
import { describeReason } from "../../rows/dead-letter-table.tsx";
import { keepDraft } from "../../state/drafts.ts";
import { applyEdits, type Edit, findEdits } from "../../text/edits.ts";
import { splitSnsEnvelope, toEditableBody } from "../../text/message-body.ts";
import { t } from "../../text/text.ts";
import { toJobToast } from "../activity/jobs.tsx";
import { OrderWarning } from "../activity/preview-view.tsx";
import { BodyDiff } from "./body-diff.tsx";

const routes = api["dead-letters"][":message_id"];

interface CheckedBody extends Partial<BodyCheck> {
  readonly body: string;
  readonly error?: unknown;
  /** The operator has read the warning, and sends this body anyway. */
  readonly isAccepted?: boolean;
}

/** An unsent correction, without the body that it applies to. */
interface Draft {
  /** When that body was written. Undefined for the original. */
  readonly correctedAt: string | undefined;
  readonly edits: readonly Edit[] | undefined;
}

/** Why a checked body should not be sent. */
function findWarning({ events }: CheckedBody): string | undefined {
  const { warnings } = t().deadLetters;
  if (events === undefined) return warnings.unchecked;
  if (events.some(({ result }) => result === "refused")) return warnings.refused;
  const isApplied = events.some(({ result, id_taken }) => result === "valid" && !id_taken);
  return isApplied ? undefined : warnings.notApplied;
}

/**
 * Lets an operator edit the body of a dead letter, and send it. The body can be sent only after the
 * consumer has been asked to check exactly this text.
 */
export function CorrectDialog(props: {
  of: DeadLetterDetail;
  /** Reads the dead letter again, so that `of` is current. */
  reload: () => Promise<void>;
  onClose: () => void;
}): JSX.Element {
  const words = () => t().deadLetters;
  // Read once: the correction is for the revision that the operator has opened.
  const { message_id, revision, history, body: stored = "" } = untrack(() => ({ ...props.of }));
  const param = { message_id: encodeURIComponent(message_id) };

  const correctedAt = untrack(() => history.findLast(({ action }) => action === "corrected")?.at);
  const kept = keepDraft("correction", (): Draft | undefined =>
    body() === stored ? undefined : { correctedAt, edits: findEdits(stored, body()) },
  );
  const draft = kept?.correctedAt === correctedAt ? kept?.edits : undefined;

  // In a body from SNS, the operator edits either the payload or the whole envelope.
  const [isWhole, setWhole] = createSignal(false);
  const [editable, setEditable] = createSignal(
    toEditableBody(draft ? applyEdits(stored, draft) : stored, "payload"),
  );
  const [text, setText] = createSignal(untrack(editable).text);
  const body = createMemo(() => editable().toBody(text()));
  const isSns = createMemo(() => splitSnsEnvelope(body()) !== undefined);
  const wasSns = untrack(isSns);
  function editWhole(whole: boolean): void {
    const next = toEditableBody(body(), whole ? "whole" : "payload");
    setWhole(whole);
    setEditable(next);
    setText(next.text);
  }

  const [busy, setBusy] = createSignal(false);
  const [checked, setChecked] = createSignal<CheckedBody>();
  /** The last check, unless the body has changed since. */
  const currentCheck = () => (checked()?.body === body() ? checked() : undefined);
  async function check(): Promise<void> {
    const json = { body: body() };
    setBusy(true);
    const response = sendRequest(routes.check.$post({ param, json, header: {} }));
    setChecked({ ...json, ...(await response.catch((error: unknown) => ({ error }))) });
    setBusy(false);
  }
  // After a conflict, the dialog shows what has changed. The edit then applies to that revision.
  const [changed, setChanged] = createSignal<DeadLetterDetail>();
  async function showChange(): Promise<void> {
    await props.reload();
    if (props.of.revision !== revision) setChanged({ ...props.of });
  }
  const isClosed = () => (changed()?.status ?? "open") !== "open";
  const refusal = () => {
    if (isClosed()) return words().closedMeanwhile;
    const checkedBody = currentCheck();
    if (checkedBody === undefined) return words().checkFirst;
    return checkedBody.isAccepted ? undefined : findWarning(checkedBody);
  };
  return (
    <ActionDialog
      title={words().correct}
      submit={words().correct}
      icon="send"
      needs="operator"
      edited={body() !== stored}
      refusal={refusal()}
      onClose={props.onClose}
      onRefused={() => void showChange()}
      startsJob
      act={async (reason, idempotency) => {
        const json = { body: body(), reason, revision: changed()?.revision ?? revision };
        return toJobToast(await sendRequest(routes.correct.$post({ param, json, ...idempotency })));
      }}
    >
      <OrderWarning />
      {kept && !draft && <p class="caution">{words().draftLost}</p>}
      <TextArea
        mono
        autofocus
        rows={12}
        label={wasSns && isSns() && !isWhole() ? words().snsPayload : words().message}
        hint={words().checkFirst}
        value={text()}
        onInput={setText}
      />
      <Show when={wasSns && isSns()}>
        <Checkbox checked={isWhole()} onChange={editWhole}>
          {words().editEnvelope}
        </Checkbox>
      </Show>
      <div>
        <Button icon="check" busy={busy()} onPress={() => void check()}>
          {words().check}
        </Button>
      </div>
      <div class="stack" role="status">
        <For each={currentCheck()?.events}>
          {({ result: verdict, reason, event_type, event_id, detail, id_taken }) => (
            <p>
              <Pill tone={verdict === "refused" ? "bad" : "good"}>
                {verdict === "refused" ? describeReason(reason ?? "") : words().verdicts[verdict]}
              </Pill>{" "}
              {event_type} {event_id} {detail} {id_taken && words().idTaken}
            </p>
          )}
        </For>
        <Show when={currentCheck()?.error}>{(error) => <ProblemNote error={error()} />}</Show>
        <Show when={currentCheck()}>
          {(checkedBody) => (
            <Show when={findWarning(checkedBody())}>
              <div class="stack caution">
                <p>{findWarning(checkedBody())}</p>
                <Checkbox
                  checked={checkedBody().isAccepted === true}
                  onChange={(isAccepted) => setChecked({ ...checkedBody(), isAccepted })}
                >
                  {words().sendAnyway}
                </Checkbox>
              </div>
            </Show>
          )}
        </Show>
      </div>
      <Show keyed when={changed()}>
        {(current) => (
          <div class="stack caution" role="status">
            <p>{isClosed() ? words().closedMeanwhile : words().changedMeanwhile}</p>
            <Show when={!isClosed() && current.body}>
              {(other) => (
                <BodyDiff caption={words().changesByOthers} original={stored} corrected={other()} />
              )}
            </Show>
          </div>
        )}
      </Show>
    </ActionDialog>
  );
}
