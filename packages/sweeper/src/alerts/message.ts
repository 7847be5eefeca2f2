// Builds the text of an alert. It uses the overview's texts, as the role `viewer` sees them:
// without payloads.
import { printable } from "@todoke/core/base/text";
import type { Clock } from "@todoke/core/base/time";
import { createFormat, type Format } from "@todoke/i18n/format/format";
import { alertWords } from "@todoke/i18n/locales/alerts";
import { words as en } from "@todoke/i18n/locales/en";
import { words as ja } from "@todoke/i18n/locales/ja";
import type { Alert, KnownProblem } from "./plan.ts";
import type { AlertSettings } from "./settings.ts";
import { parseAlertSubject } from "./subject.ts";

/** Plain text. It can hold names and reasons that users wrote. */
export interface AlertMessage {
  /** One line. */
  readonly heading: string;
  readonly lines: readonly string[];
  /** The path of the dashboard's page with the details. */
  readonly path: string;
}

const chooseTimeZone = ({ language, timeZone }: AlertSettings): string =>
  timeZone ?? (language === "ja" ? "Asia/Tokyo" : "UTC");

export function createAlertFormat(settings: AlertSettings, now: Clock): Format {
  const { language = "en" } = settings;
  return createFormat({
    t: () => ({ en, ja })[language],
    language: () => language,
    zone: () => chooseTimeZone(settings),
    now,
  });
}

const LINE_CHARACTERS = 500;

/** A line break in an event type must not start a line of its own. */
const toOneLine = (text: string): string =>
  printable(text.replace(/[\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, " "), LINE_CHARACTERS).trim();

/**
 * Builds the message about a problem, from its card, or about its end, from what earlier runs have
 * stored (`alert.known`).
 */
export function buildAlertMessage(
  alert: Alert,
  settings: AlertSettings,
  format: Format,
): AlertMessage {
  const { state } = format.t().overview;
  const alerts = alertWords[settings.language ?? "en"];
  const zone = alerts.zone(chooseTimeZone(settings));
  const toMessage = (sentence: string, lines: readonly (string | undefined)[], path: string) => ({
    heading: toOneLine(`[${settings.name}] ${sentence}`),
    lines: lines.flatMap((line) => (line ? toOneLine(line) : [])),
    path,
  });
  const describeStart = ({ since, isMissed }: KnownProblem) =>
    (isMissed ? format.t().missed.foundAt : alerts.began)(format.moment(since));
  if (alert.kind === "over") {
    const { title, href, afterwards, followed } = alert.known;
    const began = `${describeStart(alert.known)} · ${zone}`;
    if (followed?.hasUnconfirmed)
      return toMessage(
        alerts.unconfirmed + state.sentence(title),
        [alerts.noReceipts, began],
        href,
      );
    // A problem that ends with `silence` has only gone quiet. Only an operator's mark (`isMarked`)
    // shows that it is fixed.
    const isEndProven = parseAlertSubject(alert.subject).endsWith !== "silence";
    if (alert.isMarked)
      return toMessage(format.t().lostWork.marked + state.sentence(title), [began], "/activity");
    return toMessage(
      (isEndProven ? alerts.over : alerts.silent) + state.sentence(title),
      [afterwards, began],
      href,
    );
  }
  const { title, effect, error, errorHint, advice, notes, sinceNote, href } = alert.card;
  const otherNotes = notes.filter((note) => note !== sinceNote);
  const facts = [describeStart(alert.reported), ...otherNotes, zone];
  return toMessage(
    alerts.actOn(title),
    [effect, error ?? errorHint, advice.replaceAll("`", ""), facts.filter(Boolean).join(" · ")],
    href,
  );
}
