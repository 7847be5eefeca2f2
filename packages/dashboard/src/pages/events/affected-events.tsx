// Lists exactly the events of one problem of lost work. The overview has the ids of these events,
// even after they have expired.
import { useLocation } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import {
  buildAffectedEventsPath,
  describeFixedMark,
  findLostWorkEffect,
  formatLostWorkTitle,
} from "@todoke/i18n/format/cards/lost-work";
import type { Cause } from "@todoke/operations/contract";
import { createSignal, For, Show } from "solid-js";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { EventLink } from "../../components/values.tsx";
import { showDialog } from "../../forms/dialog-host.tsx";
import { Checkbox, Tick } from "../../forms/fields.tsx";
import { followOverview, overview } from "../../state/session.ts";
import { format, number, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { RunAgainDialog } from "../activity/run-again.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";
import { findLostWorkCauses } from "./lost-work.tsx";

export function AffectedEvents(): JSX.Element {
  followOverview();
  const { query } = useLocation();
  const cause = () =>
    findLostWorkCauses(query.event_type?.toString()).find(
      ({ reason, subscriber }) => reason === query.warning && subscriber === query.subscriber,
    );
  return (
    <>
      <JobsUnderWay about="event" />
      <Loaded of={overview}>
        {() => (
          <Show when={cause()} fallback={<Empty kind="nothing" title={t().lostWork.closed} />}>
            {(openCause) => <IdList cause={openCause()} />}
          </Show>
        )}
      </Loaded>
    </>
  );
}

/**
 * Chooses the action that repairs the events. A removed handler has left no receipt, so sending
 * again is enough. Other lost work needs a rerun. Work that was done twice must not be done again.
 */
function chooseRepair(cause: Cause): "sendAgain" | "runAgain" | undefined {
  if (cause.reason === "handler_removed") return "sendAgain";
  return findLostWorkEffect(cause) === "lost" ? "runAgain" : undefined;
}

function IdList(props: { cause: Cause }): JSX.Element {
  const words = () => t().lostWork;
  const ids = () => props.cause.event_ids ?? [];
  const repair = () => chooseRepair(props.cause);
  const [ticked, setTicked] = createSignal(new Set<string>());
  const chosen = () => ids().filter((id) => ticked().has(id));
  function open(action: ReturnType<typeof chooseRepair>): void {
    const { subscriber } = props.cause;
    const selection = {
      events: { event_ids: chosen() },
      total: { count: chosen().length },
      onSent: () => setTicked(new Set<string>()),
    };
    showDialog((close) =>
      action === "runAgain" ? (
        <RunAgainDialog {...selection} subscriber={subscriber} onClose={close} />
      ) : (
        <SendAgainDialog {...selection} onClose={close} />
      ),
    );
  }
  return (
    <Show
      when={props.cause.event_ids}
      fallback={
        <p class="caution">
          <a href={buildAffectedEventsPath(props.cause)}>{words().inexact}</a>
        </p>
      }
    >
      <Panel
        title={formatLostWorkTitle(props.cause, format)}
        note={t().common.total(number(ids().length))}
        actions={
          <ExportButton
            name="events"
            columns={["event_id"]}
            load={async () => ({ items: ids().map((event_id) => ({ event_id })) })}
          />
        }
      >
        <div class="stack">
          <p>{words().warning(props.cause)}</p>
          <p class="caution">
            {words().exactList}
            {describeFixedMark(props.cause, format)}
            {repair() && words().fixFirst}
          </p>
          <Show when={repair()}>
            {(action) => (
              <div class="line">
                <Checkbox
                  checked={chosen().length === ids().length}
                  onChange={(isOn) => setTicked(new Set(isOn ? ids() : []))}
                >
                  {words().selectAll}
                </Checkbox>
                <Button
                  look={action() === "runAgain" ? "caution" : "main"}
                  needs={action() === "runAgain" ? "admin" : "operator"}
                  refusal={chosen().length === 0 ? words().fixFirst : undefined}
                  onPress={() => open(action())}
                >
                  {t()[action()].open}
                </Button>
              </div>
            )}
          </Show>
          <ul>
            <For each={ids()}>
              {(id) => (
                <li class="line">
                  <Show when={repair()}>
                    <Tick
                      label={t().events.select(id)}
                      checked={ticked().has(id)}
                      onChange={() => setTicked(ticked().symmetricDifference(new Set([id])))}
                    />
                  </Show>
                  <EventLink whole id={id} />
                </li>
              )}
            </For>
          </ul>
        </div>
      </Panel>
    </Show>
  );
}
