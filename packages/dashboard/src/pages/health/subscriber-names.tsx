import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { Pill, progressTones } from "../../components/pill.tsx";
import { isCalm, markLooks } from "../../rows/health.ts";
import { number, t } from "../../text/text.ts";
import { formatMark, MarkText } from "./stage.tsx";
import type { Stages, SubscriberHealth } from "./stages.ts";

/** Beyond this many, subscribers without a problem are only counted. */
const NAMED_SUBSCRIBERS = 4;

/** The subscribers in the last stage of the pipeline. Each one with a problem is named. */
export function SubscriberNames(props: { stages: Stages; isKnown: boolean }): JSX.Element {
  const words = () => t().pipeline;
  const each = () => props.stages.each;
  const others = () => props.stages.others;
  const namedCount = () => {
    const count = Math.max(NAMED_SUBSCRIBERS, props.stages.problemCount);
    // "1 more" would save no room.
    return each().length > count + 1 ? count : each().length;
  };
  return (
    <ul class="subscriber-names">
      <For each={each().slice(0, namedCount())} keyed={false}>
        {(health, index) => (
          <Name health={health()} hasProblem={index < props.stages.problemCount} />
        )}
      </For>
      <Show when={each().length > namedCount()}>
        <li>
          <a href="/subscribers">{words().folded(number(each().length - namedCount()))}</a>
        </li>
      </Show>
      <Show when={others().count > 0}>
        <li>
          {words().others(number(others().count))} <MarkText mark={others().mark} />
        </li>
      </Show>
      <Show when={props.isKnown && each().length + others().count === 0}>
        <li>{words().noSubscribers}</li>
      </Show>
    </ul>
  );
}

function Name(props: { health: SubscriberHealth; hasProblem: boolean }): JSX.Element {
  const words = () => t().pipeline;
  /** A subscriber that makes progress has the look of its mark, if it has one. */
  const tone = () => {
    const { state, mark } = props.health;
    return mark && isCalm(props.health) ? markLooks[mark.severity].tone : progressTones[state];
  };
  const text = () => {
    const { state, mark, waiting } = props.health;
    return [
      !(mark && isCalm(props.health)) && words().states[state],
      mark && formatMark(mark),
      waiting && words().waiting(number(waiting)),
    ]
      .filter(Boolean)
      .join(" · ");
  };
  return (
    <li>
      <Pill tone={tone()} title={text()}>
        {props.health.name}
      </Pill>{" "}
      <span class={{ unseen: !props.hasProblem }}>{text()}</span>
    </li>
  );
}
