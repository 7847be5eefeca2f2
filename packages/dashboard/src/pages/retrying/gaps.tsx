import type { JSX } from "@solidjs/web";
import type { Overview, RetryingPage, RetryingQueue } from "@todoke/operations/contract";
import { For, Match, Show, Switch } from "solid-js";
import { Empty } from "../../components/loaded.tsx";
import { NoMatch } from "../../rows/list-table.tsx";
import { formatReaderName } from "../../rows/retrying-table.tsx";
import { overview } from "../../state/session.ts";
import { number, t } from "../../text/text.ts";

// The list of retrying events has only the rows that attempts have written, so it can be
// incomplete. SQS's counts and the overview show what it lacks.

/** Says why events may be missing. */
export function Gaps(props: { page: RetryingPage }): JSX.Element {
  const gaps = () => [
    ...props.page.queues.flatMap((queue) => describeGaps(queue, overview.data)),
    ...(props.page.subscribers_unknown ? [t().retrying.gaps.subscribers] : []),
  ];
  return (
    <Show when={gaps().length > 0}>
      <div class="caution retrying-gaps" role="note">
        <strong>{t().retrying.incomplete}</strong>
        <ul>
          <For each={gaps()}>{(gap) => <li>{gap}</li>}</For>
        </ul>
      </div>
    </Show>
  );
}

function describeGaps(queue: RetryingQueue, overviewData: Overview | undefined): string[] {
  const { gaps } = t().retrying;
  const name = formatReaderName(queue.reader);
  const isConsumer = queue.reader === "consumer";
  const causes = isConsumer ? (overviewData?.causes ?? []) : [];
  const progress = isConsumer
    ? overviewData?.pipeline.consumer
    : overviewData?.subscribers?.find((subscriber) => subscriber.name === name)?.progress;
  const isPaused = causes.some(({ code }) => code === "consumer_paused");
  // A stall is no gap if the list has every message that is in flight.
  const isStalled =
    progress?.state === "stalled" &&
    !isPaused &&
    queue.retrying < Math.max(1, queue.in_flight ?? 0);
  return [
    causes.some(({ source }) => source === "dynamodb") && gaps.dynamodb,
    isPaused && gaps.paused,
    isStalled && gaps.stalled(name),
    queue.capped && gaps.capped(name),
    queue.has_unlisted && gaps.unlisted(name, number(queue.in_flight ?? 0), number(queue.retrying)),
  ].filter((gap) => gap !== false);
}

/** An empty list is good news only if the queues are empty too. */
export function NoRetries(props: {
  page: RetryingPage;
  unfiltered: string | undefined;
}): JSX.Element {
  const words = () => t().retrying;
  const counts = () =>
    props.page.queues.flatMap(({ reader, waiting, in_flight }) => {
      const name = formatReaderName(reader);
      if (waiting === undefined || in_flight === undefined) return words().queueUnknown(name);
      const messages = waiting + in_flight;
      return messages === 0 ? [] : words().inQueue(name, number(messages), number(in_flight));
    });
  const isFiltered = () => {
    const { queues, subscribers_unknown } = props.page;
    // Without a queue, the filter names no subscriber that exists.
    const hasOthers = queues.some(({ retrying }) => retrying > 0) || queues.length === 0;
    return hasOthers && !subscribers_unknown;
  };
  return (
    <Switch
      fallback={
        <Empty kind="good" title={words().nothing}>
          <p>{words().queuesEmpty}</p>
        </Empty>
      }
    >
      <Match when={isFiltered() && props.unfiltered}>
        {(path) => <NoMatch unfiltered={path()} />}
      </Match>
      <Match when={counts().length > 0 || props.page.subscribers_unknown}>
        <Empty
          kind="noMatch"
          title={words().noneListed}
          action={
            <a class="button" href="/">
              {words().toOverview}
            </a>
          }
        >
          <For each={counts()}>{(count) => <p>{count}</p>}</For>
          <p>{words().whenListed}</p>
        </Empty>
      </Match>
    </Switch>
  );
}
