// The filter for the rows of the page Types that have no name. Only a link of that page sets it.
import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { Select } from "../forms/fields.tsx";
import { t } from "../text/text.ts";

export interface TypeClass {
  readonly type_is?: "unknown" | "missing" | undefined;
  /** The unknown types that have a row of their own, as the API has encoded them. */
  readonly except_types?: string | undefined;
}

/** @returns undefined if the filter is not set */
export function formatTypeClass({ type_is, except_types }: TypeClass): string | undefined {
  const { untyped, allUnknown, otherUnknown } = t().types;
  if (except_types) return otherUnknown;
  return type_is && { missing: untyped, unknown: allUnknown }[type_is];
}

/** Shows the filter while it is set, and lets the user remove it. */
export function TypeClassField(props: { filter: TypeClass; onClear: () => void }): JSX.Element {
  return (
    <Show when={formatTypeClass(props.filter)}>
      {(label) => (
        <Select
          label={t().types.filter}
          value="set"
          options={[
            { value: "", label: t().events.filters.all },
            { value: "set", label: label() },
          ]}
          onChange={() => props.onClear()}
        />
      )}
    </Show>
  );
}
