import type { JSX } from "@solidjs/web";
import {
  describeGroupStanding,
  describeGroupStart,
  describeSuccesses,
  isMissed,
  lacksNotification,
} from "@todoke/i18n/format/reasons";
import type { DeadLetterGroup } from "@todoke/operations/contract";
import { createSignal, For, Show } from "solid-js";
import { Panel } from "../../components/panel.tsx";
import { Pill } from "../../components/pill.tsx";
import { stateTones } from "../../components/states.tsx";
import { More } from "../../components/table.tsx";
import {
  Advice,
  deadLetterPath,
  describeReason,
  formatAdviceText,
} from "../../rows/dead-letter-table.tsx";
import { type ListFilter, toQueryString } from "../../rows/list-filter.ts";
import { format, moment, number, t } from "../../text/text.ts";
import { ResendButton } from "./actions.tsx";

type Period = Pick<ListFilter, "from" | "to">;

const GROUPS_PER_STEP = 10;

export const formatGroupTitle = ({
  subscriber,
  event_type,
  unknown_type,
  reason,
  error_case,
}: DeadLetterGroup): string =>
  [subscriber, event_type ?? unknown_type, describeReason(reason, error_case)]
    .filter(Boolean)
    .join(" · ");

/** The open dead letters, grouped by type and error. */
export function Causes(props: {
  groups: readonly DeadLetterGroup[];
  total: number;
  countedAt: string;
  /** The period that the groups count. Their links and buttons are limited to the same period. */
  period: Period;
}): JSX.Element {
  const [shown, setShown] = createSignal(GROUPS_PER_STEP);
  const isFirstWithAdvice = (group: DeadLetterGroup) =>
    props.groups.find((other) => formatAdviceText(other) === formatAdviceText(group))?.id ===
    group.id;
  return (
    <Panel flush title={t().deadLetters.causes} note={t().common.total(number(props.total))}>
      <For each={props.groups.slice(0, shown())}>
        {(group) => (
          <Group
            group={group}
            countedAt={props.countedAt}
            period={props.period}
            advises={isFirstWithAdvice(group)}
            hasButton={props.groups.length > 1 && !lacksNotification(group)}
          />
        )}
      </For>
      <Show when={props.groups.length > shown()}>
        <More more onMore={() => setShown(shown() + GROUPS_PER_STEP)} />
      </Show>
    </Panel>
  );
}

/** One cause: what fails, why, since when, and the action that helps. */
function Group(props: {
  group: DeadLetterGroup;
  countedAt: string;
  period: Period;
  /** False if a group above has the same advice. */
  advises: boolean;
  /**
   * False if this is the only group, because then the list's button does the same. Also false if
   * the group's notifications have expired, and cannot be sent.
   */
  hasButton: boolean;
}): JSX.Element {
  const words = () => t().deadLetters;
  const title = () => formatGroupTitle(props.group);
  const filter = () => ({ group: props.group.id, ...props.period });
  const standing = () => describeGroupStanding(props.group, props.countedAt, format);
  return (
    <article class="line row dead-letter-group" aria-label={title()}>
      <div>
        <h3>
          <a href={`/dead-letters${toQueryString({ kind: props.group.kind, ...filter() })}`}>
            {title()}
          </a>{" "}
          <span class="count">{number(props.group.count)}</span>
        </h3>
        <p class="mono small">
          {!isMissed(props.group) && (props.group.example ?? props.group.error)}
        </p>
        <Show when={props.advises}>
          <Advice {...props.group} isBrief={!isMissed(props.group)} />
        </Show>
        <p class="line small">
          {/* A missed notification is found long after it was lost, so its times do not show whether the loss goes on. */}
          <Show
            when={!isMissed(props.group)}
            fallback={<span>{t().missed.foundAt(moment(props.group.first_at))}</span>}
          >
            <Pill tone={standing().isHappening ? stateTones[props.group.kind] : "idle"}>
              {standing().text}
            </Pill>
            <span>
              {describeGroupStart(props.group, format)}
              {props.group.deployed_at && words().afterDeploy(moment(props.group.deployed_at))}
            </span>
          </Show>
          <Show when={describeSuccesses(props.group, format)}>
            {(text) => <span>{text()}</span>}
          </Show>
          <a href={deadLetterPath(props.group.latest_message_id)}>
            {(isMissed(props.group) ? t().missed.lastFound : words().latest)(
              moment(props.group.last_at),
            )}
          </a>
        </p>
      </div>
      <Show when={props.hasButton}>
        <ResendButton
          kind={props.group.kind}
          count={props.group.count}
          countedAt={props.countedAt}
          filter={filter()}
        />
      </Show>
    </article>
  );
}
