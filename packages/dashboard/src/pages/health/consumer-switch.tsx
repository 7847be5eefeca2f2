import type { JSX } from "@solidjs/web";
import { createSignal, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { Button } from "../../components/button.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { t } from "../../text/text.ts";

export function ConsumerSwitch(props: {
  action: "pause" | "resume";
  look?: "main" | "plain";
}): JSX.Element {
  // The dialog keeps its action, even if a colleague changes the state meanwhile.
  const [chosen, setChosen] = createSignal<"pause" | "resume">();
  const words = () => t().consumer[chosen() ?? props.action];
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
          </ActionDialog>
        )}
      </Show>
    </>
  );
}
