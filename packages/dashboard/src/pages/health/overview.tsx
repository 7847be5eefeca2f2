import type { Overview } from "@todoke/api/contract";
import { createMemo, Index, type JSX, Show } from "solid-js";
import { aheadMilliseconds, now, Refused, reach } from "../../api/client.ts";
import { paused } from "../../api/live.ts";
import { Icon } from "../../elements/icon.tsx";
import { Empty, Loaded } from "../../elements/loaded.tsx";
import { Finding } from "../../elements/panel.tsx";
import { PageHead } from "../../frame/page-head.tsx";
import { Advice } from "../../rows/dead-letter-table.tsx";
import { me, overview } from "../../state/session.ts";
import { moment, number, t } from "../../text/text.ts";
import { ConsumerSwitch } from "./consumer-switch.tsx";
import { type Card, cardsOf } from "./overview-cards.ts";
import { createMetrics, OverviewFigures } from "./overview-figures.tsx";

/** An older answer is shown with its time. */
const CURRENT_MILLISECONDS = 20_000;
/** The heading names this many causes, and counts the others. */
const NAMED = 2;

const answeredAt = (): number => overview.at + aheadMilliseconds();
const hasFailed = (): boolean => Boolean(reach.offline() || reach.silent() || overview.error);
const isOld = (): boolean => hasFailed() || now() - answeredAt() > CURRENT_MILLISECONDS;

/** The heading says whether there is a problem, what causes it, and whether to act. */
export function OverviewPage(): JSX.Element {
  const { metrics, range, setRange } = createMetrics();
  const cards = createMemo(() => (overview.data ? cardsOf(overview.data) : []));
  const sentence = createMemo(() => firstSentence(cards()));
  // A hidden tab does not poll, so its title must not show a state.
  const title = () => (paused() === "hidden" ? t().frame.places.overview : sentence());
  const isHealthy = () => sentence() === t().overview.state.healthy;
  return (
    <>
      <PageHead
        title={title()}
        heading={sentence()}
        above={<p class="quiet small">{t().frame.places.overview}</p>}
        beside={
          <Show when={isHealthy()}>
            <span class="healthy">
              <Icon name="check" size={14} />
            </span>
          </Show>
        }
      />
      <Loaded of={overview}>
        {(known) => (
          <Show when={!known().is_new || cards().length > 0} fallback={<NothingYet />}>
            <Show when={isOld()} fallback={isHealthy() && <p>{t().overview.healthy}</p>}>
              <p class="as-of">{t().overview.asOf(moment(answeredAt()))}</p>
            </Show>
            <Show when={cards().length > 0}>
              <ul class="panel findings" aria-label={t().overview.problems}>
                <Index each={cards()}>{(card) => <CardItem card={card()} />}</Index>
              </ul>
            </Show>
            <OverviewFigures
              overview={known()}
              metrics={metrics}
              range={range()}
              onRange={setRange}
            />
          </Show>
        )}
      </Loaded>
    </>
  );
}

function firstSentence(cards: readonly Card[]): string {
  const { state } = t().overview;
  const { data, error } = overview;
  if (hasFailed()) {
    // The overview survives an outage of every other service.
    const isDynamoDb = error instanceof Refused && error.problem.code === "unavailable";
    const service = isDynamoDb ? "DynamoDB" : state.api;
    return data ? state.noDataSince(service, moment(answeredAt())) : state.unanswered(service);
  }
  if (data === undefined) return state.loading;
  const summary = summarise(data, cards);
  return isOld() ? state.old(moment(answeredAt()), summary) : summary;
}

function summarise({ unanswered, is_new }: Overview, cards: readonly Card[]): string {
  const { state } = t().overview;
  const unknown = unanswered.length > 0 ? state.unanswered(unanswered.join(", ")) : "";
  if (cards.length === 0) return unknown || (is_new ? state.nothingYet : state.healthy);
  // One card per cause, so that groups of dead letters do not hide an outage.
  const named = cards
    .filter(({ cause }, index) => cause !== cards[index - 1]?.cause)
    .slice(0, NAMED);
  const causes = named.map(({ title }) => state.sentence(title));
  if (cards.length > named.length) causes.push(state.more(number(cards.length - named.length)));
  const needsAction = cards.some(({ cause }) => cause.severity !== "info");
  return causes.join("") + (needsAction ? state.act : unknown || state.wait);
}

function NothingYet(): JSX.Element {
  return (
    <Empty
      kind="nothing"
      action={
        <Show when={me.data?.sandbox}>
          <a class="button button-main" href="/sandbox">
            {t().overview.toSandbox}
          </a>
        </Show>
      }
    >
      <p>{t().overview.nothingYetBody}</p>
    </Empty>
  );
}

const tones = { critical: "bad", warning: "warn", info: "calm" } as const;

function CardItem(props: { card: Card }): JSX.Element {
  const cause = () => props.card.cause;
  const canResume = () =>
    cause().code === "consumer_paused" && overview.data?.consumer?.state !== "resuming";
  return (
    <Finding
      tone={tones[cause().severity]}
      standing={
        cause().code === "not_yet" ? t().overview.waiting : t().overview.severity[cause().severity]
      }
      title={props.card.title}
      action={
        <Show when={!canResume()} fallback={<ConsumerSwitch action="resume" />}>
          <Show when={props.card.button}>
            <a class="button button-plain" href={props.card.href}>
              {props.card.button}
              <Icon name="next" size={14} />
            </a>
          </Show>
        </Show>
      }
    >
      <Show when={props.card.error}>
        <code class="cause-error">{props.card.error}</code>
      </Show>
      <Show when={!props.card.body && props.card.group} fallback={<p>{props.card.body}</p>}>
        {(group) => <Advice reason={group().reason} error={group().error} />}
      </Show>
      <p class="quiet small">{props.card.notes.filter(Boolean).join(" · ")}</p>
    </Finding>
  );
}
