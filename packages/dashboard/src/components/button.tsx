import type { JSX } from "@solidjs/web";
import type { Role } from "@todoke/operations/contract";
import { createUniqueId, Show } from "solid-js";
import { explainMissingAccess } from "../state/session.ts";
import { t } from "../text/text.ts";
import { Icon, type IconName } from "./icon.tsx";

export interface ButtonProps {
  readonly onPress: () => void;
  readonly children?: JSX.Element;
  readonly icon?: IconName | undefined;
  /** The accessible name of a button that has only an icon. */
  readonly label?: string;
  /** `caution` opens the dialog of a destructive action, and `danger` carries it out. */
  readonly look?: "plain" | "main" | "caution" | "danger" | "quiet" | undefined;
  readonly small?: boolean;
  readonly busy?: boolean;
  /** The lowest role that may press the button. */
  readonly needs?: Role;
  /**
   * Why the button cannot be pressed. Unlike a disabled button, it stays focusable and shows this
   * reason.
   */
  readonly refusal?: string | undefined;
  readonly expanded?: boolean;
}

export function Button(props: ButtonProps): JSX.Element {
  const id = createUniqueId();
  const disabledReason = () =>
    (props.needs && explainMissingAccess(props.needs)) ??
    props.refusal ??
    (props.busy ? t().common.busy : undefined);
  return (
    <>
      <button
        type="button"
        class={[
          `button button-${props.look ?? "plain"}`,
          { "button-small": props.small === true, "button-icon": props.children === undefined },
        ]}
        aria-disabled={disabledReason() === undefined ? undefined : "true"}
        aria-describedby={disabledReason() === undefined ? undefined : id}
        aria-label={props.label}
        aria-expanded={props.expanded === undefined ? undefined : `${props.expanded}`}
        aria-busy={props.busy === undefined ? undefined : `${props.busy}`}
        title={disabledReason() ?? props.label}
        onClick={() => disabledReason() === undefined && props.onPress()}
      >
        <Show when={props.icon}>{(icon) => <Icon name={icon()} />}</Show>
        {props.children}
      </button>
      <Show when={disabledReason()}>
        <span class="unseen" id={id}>
          {disabledReason()}
        </span>
      </Show>
    </>
  );
}
