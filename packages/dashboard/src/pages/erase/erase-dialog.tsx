import type { JSX } from "@solidjs/web";
import type { ContentHit, EraseOutcome } from "@todoke/operations/contract";
import { createSignal, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox } from "../../forms/fields.tsx";
import { isRefusal } from "../../state/action.ts";
import { forgetResponses } from "../../state/session.ts";
import type { Toast } from "../../state/toasts.ts";
import { number, t } from "../../text/text.ts";

/** The API's limit. */
const ITEMS_PER_REQUEST = 25;

function formatOutcomes(outcomes: readonly EraseOutcome[]): string {
  const { done, already, gone, changed } = t().erase;
  const count = (...kinds: EraseOutcome[]) =>
    outcomes.filter((outcome) => kinds.includes(outcome)).length;
  const others = [
    [already, count("already_erased")],
    [gone, count("not_found")],
    [changed, count("unfinished", "queued", "conflict")],
  ] as const;
  return [
    // After a lost response, this action itself may have erased those that are already erased.
    ...(count("erased") === 0 && count("already_erased") > 0
      ? []
      : [done(number(count("erased")))]),
    ...others.flatMap(([format, figure]) => (figure > 0 ? format(number(figure)) : [])),
  ].join(" ");
}

/**
 * Confirms and erases the chosen hits of a search for personal data, exactly as they were found.
 * The API refuses a hit that has changed since.
 */
export function EraseDialog(props: {
  hits: readonly ContentHit[];
  value: string;
  onErased: () => void;
  onClose: () => void;
}): JSX.Element {
  const words = () => t().erase;
  const { value, hits, onErased } = props; // Constant while the dialog is open.
  // An unfinished item, such as a pending event or an open dead letter, is erased only with
  // `force`. The admin consents to that with the checkbox.
  const items = hits.map(({ kind, id, revision, state }) => {
    return { kind, id, revision, force: state === "unfinished" };
  });
  const unfinishedCount = items.filter(({ force }) => force).length;
  const [consents, setConsents] = createSignal(false);

  // A request that has failed may still have erased some items.
  let mayHaveErased = false;
  function noteErasure(): void {
    mayHaveErased = true;
    forgetResponses();
  }
  function close(): void {
    props.onClose();
    if (mayHaveErased) onErased();
  }

  // A retry goes on with the first request that has no answer.
  const [outcomes, setOutcomes] = createSignal<readonly EraseOutcome[]>([]);
  const [hasLostAnswer, setLostAnswer] = createSignal(false);
  function describeProgress(): string | undefined {
    const answered = outcomes();
    const sentences = [
      answered.length > 0 && formatOutcomes(answered),
      answered.length > 0 && words().notYet(number(items.length - answered.length)),
      hasLostAnswer() && words().mayHaveMore,
    ];
    return sentences.filter(Boolean).join(" ") || undefined;
  }
  async function erase(reason: string): Promise<Toast> {
    let answered = outcomes();
    while (answered.length < items.length) {
      const next = items.slice(answered.length, answered.length + ITEMS_PER_REQUEST);
      const json = { items: next, value, reason };
      const response = await sendRequest(api.erase.$post({ json, header: {} }))
        .catch((error: unknown) => {
          if (!isRefusal(error)) setLostAnswer(true);
          throw error;
        })
        .finally(noteErasure);
      setLostAnswer(false);
      answered = [...answered, ...response.items.map(({ outcome }) => outcome)];
      setOutcomes(answered);
    }
    const isComplete = answered.every(
      (outcome) => outcome === "erased" || outcome === "already_erased",
    );
    return { tone: isComplete ? "good" : "warn", text: formatOutcomes(answered) };
  }

  return (
    <ActionDialog
      title={words().submit(number(items.length))}
      submit={words().submit(number(items.length))}
      look="danger"
      needs="admin"
      placeholder={words().reasonExample}
      refusal={unfinishedCount > 0 && !consents() ? words().consentFirst : undefined}
      phrase={`erase ${items.length}`}
      act={erase}
      describeProgress={describeProgress}
      onClose={close}
    >
      <p>{words().warning}</p>
      <Show when={unfinishedCount > 0}>
        <Checkbox checked={consents()} onChange={setConsents} hint={words().consentHint}>
          {words().consent(number(unfinishedCount))}
        </Checkbox>
      </Show>
      <Show when={describeProgress()}>{(text) => <p role="status">{text()}</p>}</Show>
    </ActionDialog>
  );
}
