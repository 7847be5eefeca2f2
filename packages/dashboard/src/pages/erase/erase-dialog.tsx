import type { ContentHit } from "@todoke/operations/contract";
import { createSignal, type JSX, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox } from "../../forms/fields.tsx";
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
  const items = hits.map(({ kind, id, revision, state }) => {
    return { kind, id, revision, force: state === "unfinished" };
  });
  const unfinished = items.filter(({ force }) => force).length;
  const [consents, setConsents] = createSignal(false);

  async function erase(reason: string): Promise<Toast> {
    let changed = 0;
    for (let start = 0; start < items.length; start += ITEMS_PER_REQUEST) {
      const json = { items: items.slice(start, start + ITEMS_PER_REQUEST), value, reason };
      const response = await sendRequest(api.erase.$post({ json, header: {} }));
      changed += response.items.filter(({ outcome }) =>
        ["unfinished", "queued", "conflict"].includes(outcome),
      ).length;
    }
    onErased();
    const doneText = words().done(number(items.length - changed));
    return changed === 0
      ? { tone: "good", text: doneText }
      : { tone: "warn", text: `${doneText} ${words().changed(number(changed))}` };
  }

  return (
    <ActionDialog
      title={words().submit(number(items.length))}
      submit={words().submit(number(items.length))}
      look="danger"
      needs="admin"
      placeholder={words().reasonExample}
      refusal={unfinished > 0 && !consents() ? words().consentFirst : undefined}
      phrase={`erase ${items.length}`}
      act={erase}
      onClose={props.onClose}
    >
      <p>{words().warning}</p>
      <Show when={unfinished > 0}>
        <Checkbox checked={consents()} onChange={setConsents} hint={words().consentHint}>
          {words().consent(number(unfinished))}
        </Checkbox>
      </Show>
    </ActionDialog>
  );
}
