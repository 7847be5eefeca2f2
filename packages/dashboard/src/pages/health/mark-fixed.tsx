import type { JSX } from "@solidjs/web";
import type { Cause } from "@todoke/operations/contract";
import { untrack } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { moment, t } from "../../text/text.ts";

/** Marks a problem of lost work as fixed, up to the last warning that the operator has seen. */
export function MarkFixedDialog(props: {
  cause: Cause;
  title: string;
  onClose: () => void;
}): JSX.Element {
  const seen = untrack(() => {
    const { reason = "", subscriber, event_types, failed_at = "" } = props.cause;
    return { warning_code: reason, subscriber, event_type: event_types?.[0], up_to: failed_at };
  });
  const words = () => t().lostWork.mark;
  return (
    <ActionDialog
      {...words()}
      needs="operator"
      onClose={props.onClose}
      act={async (reason, idempotency) => {
        const request = { json: { ...seen, reason }, ...idempotency };
        const { still_open } = await sendRequest(api["lost-work"]["mark-fixed"].$post(request));
        return still_open
          ? { tone: "warn", text: words().stillOpen }
          : { tone: "good", text: words().done };
      }}
    >
      <p>
        <strong>{props.title}</strong> <code>{seen.warning_code}</code>
      </p>
      <p>{words().body(moment(seen.up_to))}</p>
    </ActionDialog>
  );
}
