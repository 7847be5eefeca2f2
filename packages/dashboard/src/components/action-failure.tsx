import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { type ActionSender, NotDone } from "../state/action.ts";
import { t } from "../text/text.ts";
import { Button } from "./button.tsx";
import { ProblemNote } from "./loaded.tsx";

/**
 * Says that an action was refused, or that its result is not known.
 *
 * @param props.hasRetry false if the caller has its own button for the retry
 */
export function ActionFailure(props: { of: ActionSender; hasRetry?: boolean }): JSX.Element {
  return (
    <Show keyed when={props.of.failure()}>
      {({ result, error }) => (
        <div class="action-failure">
          <p role="alert">
            <strong>{t().actions.results[result]}</strong>{" "}
            {result === "unknown" && t().actions.retryIsSafe}
            {error instanceof NotDone && error.message}
          </p>
          {!(error instanceof NotDone) && <ProblemNote error={error} />}
          <Show when={result === "unknown" && props.hasRetry !== false}>
            <Button
              small
              icon="refresh"
              busy={props.of.isBusy()}
              onPress={() => void props.of.retry()}
            >
              {t().common.retry}
            </Button>
          </Show>
        </div>
      )}
    </Show>
  );
}
