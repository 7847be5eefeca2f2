import { Refused, Unanswered } from "../api/client.ts";
import { t } from "./text.ts";

/** The cause of a failed request, in one sentence. */
export function describeError(error: unknown): string {
  const { problems } = t();
  if (error instanceof Unanswered) return problems[error.failure];
  // A newer API may have codes that this page does not know.
  return problems[error instanceof Refused ? error.problem.code : "other"] ?? problems.other;
}
