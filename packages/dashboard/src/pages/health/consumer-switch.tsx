import type { JSX } from "@solidjs/web";
import type { KnownReason } from "@todoke/operations/contract";
import { createSignal, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { Button } from "../../components/button.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { overview } from "../../state/session.ts";
import { number, t } from "../../text/text.ts";

const MOVED_IN_PAUSE: KnownReason = "paused_too_long";

export function ConsumerSwitch(props: {
  action: "pause" | "resume";
  look?: "main" | "plain";
}): JSX.Element {
  // The dialog keeps its action, even if a colleague changes the state meanwhile.
  const [chosen, setChosen] = createSignal<"pause" | "resume">();
  const words = () => t().consumer[chosen() ?? props.action];
  const countMoved = () =>
    overview.data?.dead_letters?.reasons.find(({ reason }) => reason === MOVED_IN_PAUSE)?.count;
  return (
    <>
      <Button
        needs="operator"
        look={props.look}
        icon={props.action === "pause" ? "pause" : "play"}
        onPress={() => setChosen(props.action)}
      >
        {words().title}
      </Button>
      <Show when={chosen()} keyed>
        {(action) => (
          <ActionDialog
            {...words()}
            needs="operator"
            onClose={() => setChosen(undefined)}
            act={async (reason, idempotency) => {
              await sendRequest(api.consumer[action].$post({ json: { reason }, ...idempotency }));
              return { tone: "good", text: words().done };
            }}
          >
            <p>{words().body}</p>
            <Show when={action === "resume" && countMoved()}>
              {(count) => <p class="caution">{t().consumer.resume.moved(number(count()))}</p>}
            </Show>
          </ActionDialog>
        )}
      </Show>
    </>
  );
}
