import type { JSX } from "@solidjs/web";
import { describeEarlierAttempt, type EarlierAttempt } from "@todoke/i18n/format/earlier-attempt";
import {
  type Advised,
  buildReasonAdvice,
  formatReasonTitle,
  isMissed,
} from "@todoke/i18n/format/reasons";
import type { DeadLetter, DeadLetterGroup } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { Pill, type Tone } from "../components/pill.tsx";
import { stateTones } from "../components/states.tsx";
import { Id, Moment, WithCode } from "../components/values.tsx";
import { Tick } from "../forms/fields.tsx";
import { format, moment, t } from "../text/text.ts";
import { CommittedRowsNote } from "./committed-rows.tsx";
import { Guessed } from "./guessed.tsx";
import { ListTable } from "./list-table.tsx";

export const deadLetterPath = (id: string): string => `/dead-letters/${encodeURIComponent(id)}`;

export const describeReason = (reason: string, error_case?: Advised["error_case"]): string =>
  formatReasonTitle({ reason, error_case }, format);
export const formatAdviceText = (group: Advised): string => buildReasonAdvice(group, format);

/** What a reason means and what to do. */
export function Advice(props: Advised & { isBrief?: boolean }): JSX.Element {
  return (
    <p class="quiet small">
      <WithCode text={buildReasonAdvice(props, format, props)} />
    </p>
  );
}

/** Says what a subscriber's attempt has got from an earlier attempt, and how to go on. */
export function EarlierAttemptAdvice(props: { of: EarlierAttempt }): JSX.Element {
  return (
    <Show when={describeEarlierAttempt(props.of, format)}>
      {(text) => (
        <p>
          <WithCode text={text()} />
        </p>
      )}
    </Show>
  );
}

const tones = {
  dead_letter: stateTones.dead_letter,
  undelivered: stateTones.undelivered,
  queued: "calm",
  resent: "calm",
  resolved: "good",
  discarded: stateTones.discarded,
  erased: "idle",
  meanwhile: "good",
  other_version: "warn",
  other_version_sent: "warn",
  /** An event with this id was recorded, and this message was not. */
  id_taken: "warn",
} as const satisfies Record<string, Tone>;
type Standing = keyof typeof tones;

/** An open row has the name of its state: a dead letter, or undelivered. */
const toStoredStanding = ({ kind, status }: DeadLetter): Standing =>
  status === "open" ? kind : status;

/**
 * The most that is known about a dead letter. It can say more than `status` if an event with the
 * same id is recorded.
 */
function classifyDeadLetter(deadLetter: DeadLetter): Standing {
  const { kind, status, queued, recorded, state } = deadLetter;
  if (deadLetter.erased_at) return "erased";
  if (queued) return "queued";
  if (deadLetter.resent) return "resent";
  // The event with a guessed id may have nothing to do with this dead letter.
  if (deadLetter.event_id_guessed) return toStoredStanding(deadLetter);
  if (recorded === "other_version" && state === "sent") return "other_version_sent";
  const isIdTaken = kind === "dead_letter" && status === "open" && state;
  return recorded ?? (isIdTaken ? "id_taken" : toStoredStanding(deadLetter));
}

function StandingPill(props: { standing: Standing }): JSX.Element {
  const names = () => ({ ...t().deadLetters.standings, ...t().common.states });
  return <Pill tone={tones[props.standing]}>{names()[props.standing]}</Pill>;
}

/** The row's state, and what else is known about it. */
export function DeadLetterPill(props: { of: DeadLetter }): JSX.Element {
  return (
    <>
      <StandingPill standing={toStoredStanding(props.of)} />
      <FurtherPill of={props.of} />
    </>
  );
}

function FurtherPill(props: { of: DeadLetter }): JSX.Element {
  return (
    <Show when={classifyDeadLetter(props.of) !== toStoredStanding(props.of)}>
      <StandingPill standing={classifyDeadLetter(props.of)} />
    </Show>
  );
}

interface TableProps {
  /** The groups that are shown above the list. A row does not repeat what its group says. */
  readonly groups?: readonly DeadLetterGroup[];
  /** Errors that the page shows elsewhere. A row does not repeat them. */
  readonly shownErrors?: readonly string[];
  /** Ids of rows that have left the list since it was loaded. */
  readonly gone?: readonly string[];
  readonly selected?: ReadonlySet<string>;
  readonly onSelect?: ((id: string) => void) | undefined;
}

/** Dead letters and undelivered notifications, each with a link to its page. */
export function DeadLetterTable(
  props: TableProps & { letters: readonly DeadLetter[] },
): JSX.Element {
  const columns = () => {
    const { state, event_id, event_type, ttl } = t().events.columns;
    const { listed: time, cause } = t().deadLetters;
    return { state, event_id, event_type, time, ttl, reason: cause };
  };
  return (
    <ListTable label={t().deadLetters.list} kind="letters" columns={columns()}>
      <For each={props.letters}>{(deadLetter) => <Row {...props} letter={deadLetter} />}</For>
    </ListTable>
  );
}

function Row(props: TableProps & { letter: DeadLetter }): JSX.Element {
  const id = () => props.letter.message_id;
  const name = () => props.letter.event_id ?? id();
  const type = () => props.letter.event_type ?? props.letter.unknown_type;
  const isSelected = () => props.selected?.has(id()) === true;
  const isGone = () => props.gone?.includes(id()) === true;
  const group = () => props.groups?.find((candidate) => candidate.id === props.letter.group);
  function isErrorShown(): boolean {
    if (props.shownErrors?.includes(props.letter.detail ?? "")) return true;
    // Errors that one line of code has thrown share a group, also with different messages.
    const groupError = group()?.example ?? group()?.error;
    // A group has only the start of a long text, without its advice.
    return Boolean(groupError && props.letter.detail?.startsWith(groupError.replace(/…$/, "")));
  }
  return (
    <tr class={{ selected: isSelected(), gone: isGone() }} data-row={id()}>
      <td class="cell-check">
        <Show when={props.onSelect}>
          <Tick
            label={t().events.select(name())}
            checked={isSelected()}
            disabled={isGone()}
            onChange={() => props.onSelect?.(id())}
          />
        </Show>
      </td>
      <td class="cell-state">
        <Show when={!isGone()} fallback={<Pill tone="idle">{t().events.outOfDate}</Pill>}>
          <StandingPill standing={toStoredStanding(props.letter)} />
        </Show>
      </td>
      <th scope="row" class="cell-event_id">
        <a href={deadLetterPath(id())}>
          <Id text={name()} />
        </a>{" "}
        <Guessed of={props.letter} />
      </th>
      <td class="cell-event_type" title={type()}>
        {type() ?? t().common.none}
      </td>
      <td class="cell-time">
        <Moment at={props.letter.sent_at} />
      </td>
      <td class="cell-ttl" data-label={t().events.columns.ttl}>
        <Show when={props.letter.status !== "open"} fallback={t().events.never}>
          <Moment at={props.letter.body_expires_at} as="nearly" />
        </Show>
      </td>
      <td class="cell-reason">
        <FurtherPill of={props.letter} />
        <Show when={!group() || props.groups?.length !== 1}>
          <p>
            <strong>
              {[
                props.letter.subscriber,
                describeReason(props.letter.reason, props.letter.error_case),
              ]
                .filter(Boolean)
                .join(" · ")}
            </strong>
          </p>
        </Show>
        <Show when={isMissed(props.letter) && props.letter.recorded_at}>
          {(at) => <p>{t().missed.recordedAt(moment(at()))}</p>}
        </Show>
        <Show when={props.letter.first_failed_at}>
          {(at) => <p>{t().deadLetters.firstFailedAt(moment(at()))}</p>}
        </Show>
        <Show when={!isErrorShown() && !isMissed(props.letter)}>
          <p class="mono">{props.letter.detail}</p>
        </Show>
        <CommittedRowsNote of={props.letter} />
      </td>
    </tr>
  );
}
