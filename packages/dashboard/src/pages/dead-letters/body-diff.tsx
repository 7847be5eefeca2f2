// Importing the main entry of `diff` would add all its other kinds of comparison to the bundle.

import type { JSX } from "@solidjs/web";
import { diffArrays } from "diff/lib/diff/array.js";
import { createMemo, For, Show } from "solid-js";
import { toReadableBody } from "../../text/message-body.ts";

/** Comparing two long texts that have little in common would block the page. */
const MAX_CHANGED_LINES = 1_000;

/** The lines in which a corrected body differs from the original, with long unchanged stretches left out. */
export function BodyDiff(props: {
  caption: string;
  original: string;
  corrected: string;
}): JSX.Element {
  const lines = createMemo(() => {
    const toLines = (body: string) => toReadableBody(body).split("\n");
    const options = { maxEditLength: MAX_CHANGED_LINES };
    const parts = diffArrays(toLines(props.original), toLines(props.corrected), options) ?? [];
    return parts.flatMap(({ value, added, removed }) => {
      const marked = value.map((line) => (added ? "+" : removed ? "-" : " ") + line);
      return added || removed || value.length < 6
        ? marked
        : marked.toSpliced(2, value.length - 4, "…");
    });
  });
  return (
    <Show when={lines().some((line) => /^[+-]/.test(line))}>
      <figure class="code diff">
        <figcaption>{props.caption}</figcaption>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard */}
        <pre tabindex="0">
          <For each={lines()}>
            {(line) => {
              if (line.startsWith("+")) return <ins>{line}</ins>;
              return line.startsWith("-") ? <del>{line}</del> : <span>{line}</span>;
            }}
          </For>
        </pre>
      </figure>
    </Show>
  );
}
