import type { JSX } from "@solidjs/web";
import type { ContentHit } from "@todoke/operations/contract";
import { createSignal, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox } from "../../forms/fields.tsx";
import { forgetResponses } from "../../state/session.ts";
import type { Toast } from "../../state/toasts.ts";
import { number, t } from "../../text/text.ts";

/** The API's limit. */
const ITEMS_PER_REQUEST = 25;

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

  async function erase(reason: string): Promise<Toast> {
    let notErasedCount = 0;
    for (let start = 0; start < items.length; start += ITEMS_PER_REQUEST) {
      const json = { items: items.slice(start, start + ITEMS_PER_REQUEST), value, reason };
      const response = await sendRequest(api.erase.$post({ json, header: {} })).finally(
        noteErasure,
      );
      notErasedCount += response.items.filter(({ outcome }) =>
        ["unfinished", "queued", "conflict"].includes(outcome),
      ).length;
    }
    const doneText = words().done(number(items.length - notErasedCount));
    return notErasedCount === 0
      ? { tone: "good", text: doneText }
      : { tone: "warn", text: `${doneText} ${words().changed(number(notErasedCount))}` };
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
      onClose={close}
    >
      <p>{words().warning}</p>
      <Show when={unfinishedCount > 0}>
        <Checkbox checked={consents()} onChange={setConsents} hint={words().consentHint}>
          {words().consent(number(unfinishedCount))}
        </Checkbox>
      </Show>
    </ActionDialog>
  );
}
