import type { JSX } from "@solidjs/web";
import { createEffect, createSignal, createUniqueId, For, onSettled, Show } from "solid-js";
import { t } from "../text/text.ts";

interface Labelled {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly wrong?: string | undefined;
}

/** A control with its label, and its hint or validation error. */
function Field(
  props: Labelled & {
    children: (id: string, describedBy: () => string | undefined) => JSX.Element;
  },
): JSX.Element {
  const id = createUniqueId();
  const describedBy = () => (props.hint || props.wrong ? `${id}-hint` : undefined);
  return (
    <div class="field">
      <label for={id}>{props.label}</label>
      {props.children(id, describedBy)}
      <Show when={describedBy()}>
        <p id={`${id}-hint`} class={["field-hint", { "field-wrong": !!props.wrong }]}>
          {props.wrong || props.hint}
        </p>
      </Show>
    </div>
  );
}

/**
 * A `ref` that writes an input's value only when the value's sources change. Solid writes a `value`
 * attribute again with each other attribute of the template. That would undo what the user has
 * typed or dragged, and the caller does not know yet.
 */
function bindValue(value: () => string | number): (input: HTMLInputElement) => void {
  let input!: HTMLInputElement;
  createEffect(value, (current) => {
    input.value = String(current);
  });
  return (element) => {
    input = element;
  };
}

export function TextField(
  props: Labelled & {
    readonly value: string;
    readonly onInput?: (value: string) => void;
    /** Called when the field loses the focus, or on Enter. */
    readonly onChange?: (value: string) => void;
    readonly type?: "text" | "password" | "number" | "datetime-local";
    readonly most?: number;
    readonly placeholder?: string;
    readonly mono?: boolean;
    readonly autofocus?: boolean;
    /** Suggested values. */
    readonly options?: readonly string[];
  },
): JSX.Element {
  // With a date and no time, the field's value is empty, and the browser sends no `input` event.
  const [isHalfFilled, setHalfFilled] = createSignal(false);
  const checkFilled = ({ currentTarget }: { currentTarget: HTMLInputElement }) =>
    setHalfFilled(props.type === "datetime-local" && currentTarget.validity.badInput);
  const wrong = () => (isHalfFilled() ? t().common.halfFilled : props.wrong);
  return (
    <Field label={props.label} hint={props.hint} wrong={wrong()}>
      {(id, describedBy) => (
        <>
          <input
            ref={bindValue(() => props.value)}
            id={id}
            class={["input", { mono: props.mono === true }]}
            type={props.type ?? "text"}
            min={props.most === undefined ? undefined : 1}
            max={props.most}
            placeholder={props.placeholder}
            autocomplete={props.type === "password" ? "current-password" : "off"}
            autofocus={props.autofocus}
            spellcheck="false"
            list={props.options ? `${id}-options` : undefined}
            aria-describedby={describedBy()}
            aria-invalid={wrong() ? "true" : undefined}
            onBlur={checkFilled}
            onInput={(event) => {
              setHalfFilled(false);
              props.onInput?.(event.currentTarget.value);
            }}
            onChange={(event) => props.onChange?.(event.currentTarget.value)}
          />
          <Show when={props.options}>
            <datalist id={`${id}-options`}>
              <For each={props.options}>{(value) => <option value={value} />}</For>
            </datalist>
          </Show>
        </>
      )}
    </Field>
  );
}

export function TextArea(
  props: Labelled & {
    readonly value: string;
    readonly onInput: (value: string) => void;
    /** @default 2 */
    readonly rows?: number;
    /** The maximum length. */
    readonly most?: number;
    readonly placeholder?: string | undefined;
    readonly mono?: boolean;
    readonly autofocus?: boolean;
  },
): JSX.Element {
  let textarea!: HTMLTextAreaElement;
  // The caret starts at the end, and the focus would scroll a long text there.
  onSettled(() => textarea.setSelectionRange(0, 0));
  return (
    <Field label={props.label} hint={props.hint} wrong={props.wrong}>
      {(id, describedBy) => (
        <textarea
          ref={textarea}
          id={id}
          class={["input textarea", { mono: props.mono === true }]}
          rows={props.rows ?? 2}
          maxlength={props.most}
          autofocus={props.autofocus}
          spellcheck={props.mono ? "false" : "true"}
          placeholder={props.placeholder}
          aria-describedby={describedBy()}
          value={props.value}
          onInput={(event) => props.onInput(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

interface Choice<Value> extends Labelled {
  readonly value: Value;
  readonly options: readonly { readonly value: Value; readonly label: string }[];
  readonly onChange: (value: Value) => void;
}

export function Select<Value extends string | number>(props: Choice<Value>): JSX.Element {
  return (
    <Field label={props.label} hint={props.hint}>
      {(id, describedBy) => (
        <select
          id={id}
          class="input select"
          aria-describedby={describedBy()}
          onChange={({ currentTarget }) => {
            const chosen = props.options[currentTarget.selectedIndex];
            if (chosen) props.onChange(chosen.value);
          }}
        >
          <For each={props.options}>
            {(option) => <option selected={option.value === props.value}>{option.label}</option>}
          </For>
        </select>
      )}
    </Field>
  );
}

/** Radio buttons that look like one control. */
export function Segments<Value extends string>(props: Choice<Value>): JSX.Element {
  const name = createUniqueId();
  return (
    <fieldset class="field">
      <legend>{props.label}</legend>
      <div class="segments">
        <For each={props.options}>
          {(option) => (
            <label class="segment">
              <input
                type="radio"
                name={name}
                checked={option.value === props.value}
                onChange={() => props.onChange(option.value)}
              />
              <span>{option.label}</span>
            </label>
          )}
        </For>
      </div>
    </fieldset>
  );
}

/** The checkbox that selects a row. Its label is only for screen readers. */
export function Tick(props: {
  label: string;
  checked: boolean;
  disabled?: boolean;
  onChange: (checked: boolean) => void;
}): JSX.Element {
  return (
    // The label makes the click target larger than the box.
    <label class="tick">
      <input
        type="checkbox"
        aria-label={props.label}
        checked={props.checked}
        disabled={props.disabled}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
    </label>
  );
}

export function Checkbox(props: {
  checked: boolean;
  onChange: (checked: boolean) => void;
  hint?: string;
  children: JSX.Element;
}): JSX.Element {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={props.checked}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      <span>
        {props.children}
        <Show when={props.hint}>
          <span class="field-hint">{props.hint}</span>
        </Show>
      </span>
    </label>
  );
}

/** Shows its value while it is dragged, and calls `onChange` when it is released. */
export function Slider(props: {
  label: string;
  hint: string;
  value: number;
  most: number;
  step: number;
  /** Formats the value, also for screen readers. */
  text: (value: number) => string;
  onChange: (value: number) => void;
}): JSX.Element {
  const id = createUniqueId();
  const [dragged, setDragged] = createSignal<number>();
  const text = () => props.text(dragged() ?? props.value);
  return (
    <div class="control">
      <div class="line slider-head">
        <label class="control-label" for={id}>
          {props.label}
        </label>
        <output for={id}>{text()}</output>
      </div>
      <input
        ref={bindValue(() => props.value)}
        id={id}
        class="slider"
        type="range"
        min={0}
        max={props.most}
        step={props.step}
        aria-valuetext={text()}
        aria-describedby={`${id}-hint`}
        onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
        onChange={(event) => {
          props.onChange(event.currentTarget.valueAsNumber);
          setDragged(undefined);
        }}
      />
      <p class="field-hint" id={`${id}-hint`}>
        {props.hint}
      </p>
    </div>
  );
}
