import type { JSX } from "@solidjs/web";
import type { KnownReason } from "@todoke/operations/contract";
import { Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { Button } from "../../components/button.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { showDialog } from "../../forms/dialog-host.tsx";
import { overview } from "../../state/session.ts";
import { number, t } from "../../text/text.ts";

const MOVED_IN_PAUSE: KnownReason = "paused_too_long";

type Change = "pause" | "resume";

export function ConsumerSwitch(props: { action: Change; look?: "main" | "plain" }): JSX.Element {
  function open(): void {
    // The dialog keeps its action, even if a colleague changes the state meanwhile.
    const { action } = props;
    showDialog((close) => <ConsumerDialog action={action} onClose={close} />);
  }
  return (
    <Button
      needs="operator"
      look={props.look}
      icon={props.action === "pause" ? "pause" : "play"}
      onPress={open}
    >
      {t().consumer[props.action].title}
    </Button>
  );
}

function ConsumerDialog(props: { action: Change; onClose: () => void }): JSX.Element {
  const words = () => t().consumer[props.action];
  const countMoved = () =>
    overview.data?.dead_letters?.reasons.find(({ reason }) => reason === MOVED_IN_PAUSE)?.count;
  return (
    <ActionDialog
      {...words()}
      needs="operator"
      onClose={props.onClose}
      act={async (reason, idempotency) => {
        await sendRequest(api.consumer[props.action].$post({ json: { reason }, ...idempotency }));
        return { tone: "good", text: words().done };
      }}
    >
      <p>{words().body}</p>
      <Show when={props.action === "resume" && countMoved()}>
        {(count) => <p class="caution">{t().consumer.resume.moved(number(count()))}</p>}
      </Show>
    </ActionDialog>
  );
}
