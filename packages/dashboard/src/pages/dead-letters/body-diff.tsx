// The main entry would add every other kind of comparison to the script.
import { structuredPatch } from "diff/lib/patch/create.js";
import { createMemo, For, type JSX, Show } from "solid-js";
import { readableBody } from "../../text/message-body.ts";
import { t } from "../../text/text.ts";

/** Comparing two long texts that have little in common would block the page. */
const MAX_CHANGED_LINES = 1_000;

/** The lines in which a corrected body differs from the original, each with two lines around it. */
export function BodyDiff(props: { original: string; corrected: string }): JSX.Element {
  const lines = createMemo(() => {
    const linesOf = (body: string) => `${readableBody(body)}\n`;
    const options = { context: 2, maxEditLength: MAX_CHANGED_LINES };
    const [before, after] = [linesOf(props.original), linesOf(props.corrected)];
    const hunks = structuredPatch("", "", before, after, "", "", options)?.hunks ?? [];
    return hunks.flatMap((hunk, index) => (index > 0 ? ["…", ...hunk.lines] : hunk.lines));
  });
  return (
    <Show when={lines().length > 0}>
      <figure class="code diff">
        <figcaption>{t().deadLetters.changes}</figcaption>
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
