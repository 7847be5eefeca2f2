// Tells the user what a search could not look at, and so where a match is still possible.

import type { JSX } from "@solidjs/web";
import type { EventHits, Found, RetryingPage } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { hasRole } from "../../state/session.ts";
import { number, t } from "../../text/text.ts";

/** What the requests of one search have returned so far. */
export interface SearchProgress {
  readonly found: Found;
  readonly eventSteps: readonly EventHits[];
  readonly retrying: RetryingPage | undefined;
  /** The parts that have failed, or wait for "Continue searching". */
  readonly stopped: readonly ("events" | "deadLetters" | "retrying" | "timers")[];
}

/** One line for each kind of event that was read, but whose content could not be compared. */
export function listHiddenContent({ eventSteps, retrying }: SearchProgress): string[] {
  const words = t().search.gaps;
  if (!hasRole("operator")) return [words.role];
  const lines = (["no_notification", "keys_missing", "erased"] as const).flatMap((gap) => {
    const count = sum(eventSteps.map(({ unsearched }) => unsearched?.[gap] ?? 0));
    return count > 0 ? words[gap](number(count)) : [];
  });
  const unmatchedRetrying = retrying
    ? sum(retrying.queues.map((queue) => queue.retrying)) - retrying.total
    : 0;
  return unmatchedRetrying > 0 ? [...lines, words.retrying(number(unmatchedRetrying))] : lines;
}

/** One line for each place that was not read. */
function listUnreadPlaces({ found: { waiting }, retrying, stopped }: SearchProgress): string[] {
  const words = t().search.gaps;
  const lines = stopped.map((part) => words.stopped[part]);
  if (waiting === undefined) lines.push(words.queueUnknown);
  else if (waiting > 0) lines.push(words.queue(number(waiting)));
  if (retrying?.queues.some(({ capped }) => capped)) lines.push(words.retryingCapped);
  if (retrying?.subscribers_unknown) lines.push(words.subscribersUnknown);
  return lines;
}

/** Where a match is still possible. Only what applies to this search is listed. */
export const listSearchGaps = (progress: SearchProgress): string[] => [
  ...listHiddenContent(progress),
  ...listUnreadPlaces(progress),
];

const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);

export function SearchGaps(props: { gaps: readonly string[] }): JSX.Element {
  return (
    <Show when={props.gaps.length > 0}>
      <section class="search-gaps small" aria-label={t().search.notSearched}>
        <strong>{t().search.notSearched}</strong>
        <ul>
          <For each={props.gaps}>{(gap) => <li>{gap}</li>}</For>
        </ul>
      </section>
    </Show>
  );
}
