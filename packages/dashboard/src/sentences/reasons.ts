import type { DeadLetterGroup } from "@todoke/api/contract";
import { isUnconfirmedSubscription } from "../upgrades/stored-errors.ts";
import type { Format } from "./format.ts";

export type Advised = Pick<DeadLetterGroup, "reason" | "error" | "quiet_since_deploy_at">;

const textsOf = (reason: string, { t }: Format) =>
  t().deadLetters.reasons[reason] ?? t().deadLetters.undeliveredReasons[reason];

export const titleOfReason = (reason: string, format: Format): string =>
  textsOf(reason, format)?.title ?? reason;

/** What a reason means and what to do. The texts mark code with backticks, as in the docs. */
export function adviceOf(
  { reason, error, quiet_since_deploy_at }: Advised,
  format: Format,
): string {
  const words = format.t().deadLetters;
  if (isUnconfirmedSubscription(error)) return words.unconfirmed;
  if (quiet_since_deploy_at) return words.redriveNow(format.moment(quiet_since_deploy_at));
  const texts = textsOf(reason, format);
  return texts ? `${texts.means} ${texts.action}` : "";
}
