import { DAY_MILLISECONDS, MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import type { ErrorFacts } from "@todoke/core/base/error-facts";
import { codeReasons, deployReasons } from "@todoke/core/base/reasons";
import { isoTime } from "@todoke/core/base/time";
import { placeOfError } from "@todoke/core/dead-letters/text";
import { findDeployBefore, ROLLOUT_MILLISECONDS } from "../activity/deploys.ts";
import type * as c from "../contract.ts";
import type { Span, SuccessCounter } from "./traffic.ts";

// Compares a group of dead letters with the consumer's deploys and with the successful events of
// its type. That shows which deploy probably caused the failures, whether a later one may have
// fixed them, and what share of the events fails. The results are the group's `deployed_at`,
// `quiet_since_deploy_at`, `succeeded` and `out_of`.

type Group = c.DeadLetterGroup;

export interface Surroundings extends SuccessCounter {
  /** All open groups, with their errors as stored. */
  readonly groups: readonly Group[];
  readonly factsOf: (group: Pick<Group, "id">) => ErrorFacts;
  /** Newest first. */
  readonly deploys: readonly c.Deploy[];
  readonly now: number;
}

/** A fault that appears this soon after a deploy is probably from it, even if few events have it. */
const SOON_MILLISECONDS = 15 * MINUTE_MILLISECONDS;
/** One failure among more events than this points to the event, not to a deploy. */
const RARE_ONE_IN = 100;
const MARGIN_MILLISECONDS = 5 * MINUTE_MILLISECONDS;

/**
 * Whether a deploy can cause or fix this reason: it is a fault of the app's code, or of its
 * contract with producers, such as a schema.
 */
const canDependOnDeploy = ({ reason }: Group): boolean => deployReasons.includes(reason);

const toSpan = ({ first_at, last_at }: Group): Span => ({
  from: Date.parse(first_at),
  to: Date.parse(last_at),
});

/**
 * Whether two groups may come from the same `throw`. A deploy can move it to another line, which
 * gives its failures a new group. So the line number is ignored.
 */
function mayBeSameThrow(a: Group, b: Group, { factsOf }: Surroundings): boolean {
  const findThrowingFile = (group: Group) =>
    (placeOfError(group.reason, factsOf(group)) ?? group.error)?.replace(/:\d+\)$/, ")");
  return (
    a.event_type === b.event_type &&
    a.reason === b.reason &&
    findThrowingFile(a) === findThrowingFile(b)
  );
}

/**
 * Finds a deploy that may have fixed the group: the first deploy of new code after `time`.
 *
 * @returns its time. Undefined if there is none, if no deploy can fix the group's reason, or if the
 * same `throw` may have started a new group since.
 */
function findDeployAfter(time: number, group: Group, surroundings: Surroundings) {
  const { groups, deploys } = surroundings;
  // A deploy that keeps the failing code is no fix. It has changed settings, or is a restart of the
  // local system.
  const failedCode = deploys.find((deploy) => Date.parse(deploy.at) <= time)?.code_sha256;
  const at = deploys.findLast(
    (deploy) => Date.parse(deploy.at) > time && deploy.code_sha256 !== failedCode,
  )?.at;
  if (at === undefined || at <= group.first_at || !canDependOnDeploy(group)) return undefined;
  return groups.some((other) => other.first_at > at && mayBeSameThrow(other, group, surroundings))
    ? undefined
    : at;
}

const withQuietSince = (group: Group, at: string | undefined): Group =>
  at === undefined ? group : { ...group, ongoing: false, quiet_since_deploy_at: at };

/** Adds `quiet_since_deploy_at` if the last failure was before a deploy. It needs no counters. */
export const withLaterDeploy = (group: Group, surroundings: Surroundings): Group =>
  withQuietSince(group, findDeployAfter(toSpan(group).to, group, surroundings));

/**
 * Adds what needs the counters: `succeeded`, `out_of` and `deployed_at`. It also adds `quiet_since_deploy_at`
 * for a fix that took seconds to roll out.
 */
export async function addTrafficEvidence(
  stored: Group,
  surroundings: Surroundings,
): Promise<Group> {
  const event_type = stored.event_type ?? (await findRemovedType(stored, surroundings));
  const group = { ...stored, event_type };
  // Every event of an unknown type fails, so a share means nothing. Any successes of that type were
  // those of older code, which still knew it.
  const { out_of, succeeded } =
    group.reason === "unknown_type" ? {} : await countHandled(group, surroundings);
  const [deployed_at, quietSince] = await Promise.all([
    findLikelyDeploy({ ...group, out_of }, surroundings),
    group.quiet_since_deploy_at ?? findRolledOutFix(group, surroundings),
  ]);
  return withQuietSince({ ...group, out_of, succeeded, deployed_at }, quietSince);
}

/**
 * A group with an unknown type has no `event_type`: the type can be any text of a producer, which
 * viewers and alerts must not get. But if the app still recorded that type in the day before, it is
 * one of the app's own, which has been removed.
 *
 * @returns the type in that case
 */
async function findRemovedType(group: Group, { factsOf, countSuccesses }: Surroundings) {
  const type = factsOf(group).unknown_type;
  if (type === undefined) return undefined;
  const to = toSpan(group).from;
  return (await countSuccesses(type, { from: to - DAY_MILLISECONDS, to }, "outer"))
    ? type
    : undefined;
}

/**
 * Estimates `out_of`: the successes and the failures of the group's type, around the group's time.
 * It changes with the other groups, so people are shown `succeeded`, which does not.
 */
async function countHandled(
  group: Group,
  { groups, countSuccesses, countPart }: Surroundings,
): Promise<Pick<Group, "out_of" | "succeeded">> {
  const { event_type } = group;
  if (event_type === undefined) return {};
  const spanWithMargin = (margin: number) => ({
    from: toSpan(group).from - margin,
    to: toSpan(group).to + margin,
  });
  const ofType = groups.filter((other) => other.event_type === event_type);
  const countFailures = (span: Span) =>
    ofType.reduce((sum, other) => sum + other.count * computeOverlapShare(toSpan(other), span), 0);
  // A single failure has no duration, so the span gets a margin. The fewer failures there are, the
  // wider the margin. The failures of all groups of the type decide that, so that groups of one
  // moment show the same total.
  const span = spanWithMargin(
    MARGIN_MILLISECONDS / countFailures(spanWithMargin(MARGIN_MILLISECONDS)),
  );
  const successes = await countSuccesses(event_type, span, "outer");
  if (successes === undefined) return {};
  const part = await countPart(event_type, toSpan(group), span);
  return {
    out_of: Math.round(successes + countFailures(span)),
    succeeded: part && { count: part.count, from: isoTime(part.from), to: isoTime(part.to) },
  };
}

/** The share of `part` that lies within `whole`, from 0 to 1. */
function computeOverlapShare(part: Span, whole: Span): number {
  const overlap = Math.min(part.to, whole.to) - Math.max(part.from, whole.from);
  return overlap < 0 ? 0 : (overlap + 1) / (part.to - part.from + 1);
}

/** @returns the time of the last deploy before the group's first failure, if it is a likely cause */
async function findLikelyDeploy(group: Group, surroundings: Surroundings) {
  const { groups, deploys, countSuccesses } = surroundings;
  const { event_type, count, out_of = count } = group;
  const at = findDeployBefore(deploys, group.first_at)?.at;
  if (at === undefined || !canDependOnDeploy(group) || out_of > count * RARE_ONE_IN)
    return undefined;
  // The same error was already thrown before that deploy.
  if (groups.some((other) => other.first_at < at && mayBeSameThrow(other, group, surroundings)))
    return undefined;
  const between = { from: Date.parse(at), to: toSpan(group).from };
  const isFaultOfAppCode = codeReasons.includes(group.reason);
  if (isFaultOfAppCode && between.to - between.from < SOON_MILLISECONDS) return at;

  // Otherwise the type must have worked until the deploy, and not since. For a fault of the
  // contract, at least half of the events must also fail.
  if (event_type === undefined || (!isFaultOfAppCode && out_of > 2 * count)) return undefined;
  if ((await countSuccesses(event_type, between, "inner")) !== 0) return undefined;
  const dayBefore = { from: between.from - DAY_MILLISECONDS, to: between.from };
  return (await countSuccesses(event_type, dayBefore, "outer")) ? at : undefined;
}

/**
 * Finds a deploy that may have fixed the group, although the last failure came seconds after it.
 * That failure is taken to be of the old code if the type has had successes since.
 *
 * @returns the time of the deploy
 */
async function findRolledOutFix(group: Group, surroundings: Surroundings) {
  const last = toSpan(group).to;
  const at = findDeployAfter(last - ROLLOUT_MILLISECONDS, group, surroundings);
  if (at === undefined || group.event_type === undefined) return undefined;
  if (surroundings.now < last + MINUTE_MILLISECONDS) return undefined;
  const after = { from: last, to: last + SOON_MILLISECONDS };
  return (await surroundings.countSuccesses(group.event_type, after, "inner")) ? at : undefined;
}
