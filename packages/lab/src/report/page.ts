import { readFileSync } from "node:fs";
import { join } from "node:path";
import { html, raw } from "hono/html";
import { ARTICLE, cases } from "../boundaries/cases.ts";
import { formatCountChanges, type StoreRecord } from "../boundaries/command.ts";
import type { Translated } from "../cli.ts";
import type { CellResult } from "../matrix/cell.ts";
import type { MatrixResults } from "../matrix/command.ts";
import { faults, faultTexts, points } from "../matrix/points.ts";
import type { TimelineEntry } from "../matrix/run.ts";
import { type System, systems } from "../matrix/systems.ts";

type Html = ReturnType<typeof html>;

/** Both languages; the page shows one of them. */
const translate = ({ en, ja }: Translated): Html =>
  en === ja ? html`${en}` : html`<span lang="en">${en}</span><span lang="ja">${ja}</span>`;

const inBothLanguages = (en: string, ja: string): Html => translate({ en, ja });

/** The possible results of a cell, worst first. The worst one sets its letter and colour. */
const outcomes = [
  { key: "lost", mark: "L", title: { en: "lost", ja: "消失" } },
  { key: "ghosts", mark: "G", title: { en: "published without a commit", ja: "未コミットの通知" } },
  { key: "effectsTwice", mark: "E", title: { en: "effect applied twice", ja: "二重反映" } },
  { key: "publishedTwice", mark: "a", title: { en: "published twice", ja: "重複通知" } },
] as const;
const CLEAN = {
  key: "clean",
  mark: "·",
  title: { en: "nothing lost or duplicated", ja: "消失も重複もなし" },
};

const consumers = systems.filter(({ isSubscriber }) => !isSubscriber);
const subscribers = systems.filter(({ isSubscriber }) => isSubscriber);

const findWorstOutcome = ({ counts }: CellResult) =>
  outcomes.find(({ key }) => counts[key] > 0) ?? CLEAN;

/**
 * Renders the boundary cases and the crash matrix as one self-contained page in English and
 * Japanese. Each cell links to its timeline.
 */
export function renderReportPage(stores: readonly StoreRecord[], matrix: MatrixResults): string {
  const { startedAt, seconds, cells } = matrix;
  const style = raw(readFileSync(join(import.meta.dirname, "page.css"), "utf8"));
  // The default language is `?lang=` or the browser's. The button switches it.
  const script = raw(`const root = document.documentElement;
root.lang = new URLSearchParams(location.search).get("lang") ?? (navigator.language.startsWith("ja") ? "ja" : "en");
document.querySelector("button").onclick = () => { root.lang = root.lang === "ja" ? "en" : "ja"; };`);
  const legend = [...outcomes, CLEAN].map(
    ({ key, mark, title }) => html`<span><i class="${key}">${mark}</i> ${translate(title)}</span>`,
  );
  const faultDescriptions = faults.map(
    (fault) =>
      html`<li><b>${translate(faultTexts[fault].title)}</b>: ${translate(faultTexts[fault].meaning)}</li>`,
  );
  return html`<!doctype html><html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1"><title>Todoke: crash lab</title>
<style>${style}</style></head><body>
<header><h1>${inBothLanguages("Crash test results", "クラッシュテストの結果")}</h1><button type="button">English / 日本語</button></header>
<p>${inBothLanguages(
    "The lab interrupts real processes at each step and redelivers their messages. When the queues are empty, it counts lost and duplicated events.",
    "実際のプロセスを処理の各段階で中断し、メッセージを再配信します。キューが空になった後に、失われた件数と重複した件数を数えます。",
  )}</p><p class="quiet">${startedAt} · ${seconds} s · Node ${process.versions.node}</p>
<h2>${inBothLanguages("Consumers", "コンシューマー")}</h2><div class="cards">${consumers.map((system) => renderCard(system, cells))}</div>
<ul>${faultDescriptions}</ul><p class="legend">${legend}</p>${renderGrid(consumers, cells)}
<h2>${inBothLanguages("Subscribers", "サブスクライバー")}</h2><p>${inBothLanguages(
    "Each notification arrives twice, in two different messages, as it does when the sweeper republishes it.",
    "通知は2回届きます。2回目は、スイーパーが再送したときと同じく別のメッセージです。",
  )}</p><div class="cards">${subscribers.map((system) => renderCard(system, cells))}</div>
${renderGrid(subscribers, cells)}${cells.map(renderTimeline)}
<h2>${inBothLanguages("Why the order of two writes matters", "なぜ2つの書き込みの順序が問題になるのか")}</h2>
<p class="quiet">${ARTICLE} · ${stores.map(({ store }) => store).join(", ")}</p>${renderBoundaries(stores)}
<h2>${inBothLanguages("What this does not show", "このテストの対象外")}</h2><ul>${limits.map((limit) => html`<li>${translate(limit)}</li>`)}</ul>
<script>${script}</script></body></html>\n`.toString();
}

/** A system's description and totals. */
function renderCard(
  { key, title, meaning, guarantees }: System,
  cells: readonly CellResult[],
): Html {
  const ownCells = cells.filter(({ name }) => name.startsWith(`${key}/`));
  const sum = (count: keyof CellResult["counts"]) =>
    ownCells.reduce((total, { counts }) => total + counts[count], 0);
  const figures = outcomes.map(
    (outcome) =>
      html`<dt>${translate(outcome.title)}</dt><dd class="${sum(outcome.key) > 0 ? outcome.key : ""}">${sum(outcome.key)}</dd>`,
  );
  return html`<article><h3>${translate(title)}</h3><p>${translate(meaning)}</p>
<dl><dt>${inBothLanguages("events", "イベント")}</dt><dd>${sum("accepted")}</dd>${figures}</dl>
<p class="quiet">${inBothLanguages("It guarantees: ", "保証内容：")}${translate(guarantees)}</p></article>`;
}

/** One row per point, and one column per system, queue and fault. */
function renderGrid(shown: readonly System[], cells: readonly CellResult[]): Html {
  const byName = new Map(cells.map((cell) => [cell.name, cell]));
  const columns = ["standard", "fifo"].flatMap((queue) =>
    faults.map((fault) => ({ queue, fault })),
  );
  const systemHeads = shown.map(
    ({ title }) => html`<th colspan="${columns.length}">${translate(title)}</th>`,
  );
  const columnHeads = shown.flatMap(() =>
    columns.map(
      ({ queue, fault }) =>
        html`<th class="kind">${queue} ${translate(faultTexts[fault].title)}</th>`,
    ),
  );
  const shownPoints = points.filter((point) =>
    shown.some(({ key }) =>
      cells.some(({ name }) => name.startsWith(`${key}/`) && name.includes(`/${point.key}/`)),
    ),
  );
  const rows = shownPoints.map((point) => {
    const squares = shown.flatMap(({ key }) =>
      columns.map(({ queue, fault }) => {
        const cell = byName.get([key, queue, point.key, fault].join("/"));
        if (cell === undefined) return html`<td></td>`;
        const { mark, key: kind, title } = findWorstOutcome(cell);
        const broken = cell.broken.length > 0 ? "broken" : "";
        return html`<td><a href="#${cell.name}" class="${kind} ${broken}" aria-label="${cell.name}: ${title.en}">${mark}</a></td>`;
      }),
    );
    return html`<tr><th scope="row">${translate(point.title)}</th>${squares}</tr>`;
  });
  return html`<div class="scroll" tabindex="0"><table class="grid"><thead><tr><th></th>${systemHeads}</tr><tr><th></th>${columnHeads}</tr></thead><tbody>${rows}</tbody></table></div>`;
}

/** A cell's timeline. It is shown when the URL's fragment names the cell, so it can be linked. */
function renderTimeline({ name, steps, broken }: CellResult): Html {
  const order = ["producer", "sqs", "consumer", "sweeper", "operator", "time"];
  const rank = (who: string) => order.findIndex((role) => who.startsWith(role));
  const actorNames = [...new Set(steps.map(({ who }) => who))];
  const actors = actorNames.toSorted((a, b) => rank(a) - rank(b) || a.localeCompare(b));
  const renderRow = ({ at, who, what, events }: TimelineEntry) => {
    const text = typeof what === "string" ? html`${what}` : translate(what);
    const isKill = typeof what !== "string" && what.en === "SIGKILL" ? "killed" : "";
    const columns = actors.map((actor) => html`<td>${actor === who ? "●" : ""}</td>`);
    return html`<tr class="${isKill}"><td>${at}</td>${columns}<td>${text}</td><td>${events.join(" ")}</td></tr>`;
  };
  return html`<section id="${name}"><h3>${name}</h3>${broken.map((sentence) => html`<p class="lost">${sentence}</p>`)}
<pre>npm run lab -- matrix --cell ${name}</pre><div class="scroll"><table><thead><tr><th>ms</th>${actors.map((who) => html`<th>${who}</th>`)}<th></th><th>${inBothLanguages("events", "イベント")}</th></tr></thead><tbody>${steps.map(renderRow)}</tbody></table></div></section>`;
}

function renderBoundaries(stores: readonly StoreRecord[]): Html {
  const rows = cases.map(({ name, title, meaning }) => {
    const records = stores.flatMap((store) => store.cases.filter((record) => record.name === name));
    // Shows one value if all databases agree.
    const renderFigure = (which: 0 | 1 | 2) =>
      html`<td class="figure">${[...new Set(records.map((record) => formatCountChanges(record, which)))].join(" | ")}</td>`;
    return html`<tr><th scope="row">${name.slice(0, 1)} ${translate(title)}</th>${renderFigure(0)}${renderFigure(1)}${renderFigure(2)}<td>${translate(meaning)}</td></tr>`;
  });
  return html`<div class="scroll" tabindex="0"><table><thead><tr><th></th><th>${inBothLanguages("receipts", "処理済み行")}</th><th>${inBothLanguages("effects", "DB反映数")}</th><th>${inBothLanguages("outside", "外部行")}</th><th></th></tr></thead><tbody>${rows}</tbody></table></div>`;
}

const limits: readonly Translated[] = [
  {
    en: "Real AWS. DynamoDB, SQS and SNS are local engines here. They have transactions and conditions, but not AWS's throttling, replication and outages.",
    ja: "AWS そのもの：DynamoDB、SQS、SNS はこのマシン上の代替エンジンです。トランザクションと条件は同じように働きますが、スロットリング、レプリカ、障害は再現していません。",
  },
  {
    en: "Several faults at once. A cell has one fault; npm run lab -- explore and npm run lab -- soak combine them.",
    ja: "複数の障害の同時発生：1つのセルの中断は1回です。順序の組み合わせは npm run lab -- explore、多くの障害の同時発生は -- soak で確かめます。",
  },
  {
    en: "Power loss and disk failure. The operating system keeps what a killed process wrote.",
    ja: "電源断とディスク故障：強制終了したプロセスの書き込みは OS に残ります。",
  },
];
