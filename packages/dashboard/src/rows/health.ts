// The health of a stage or a subscriber, from its progress and its problems. The overview and the
// page Subscribers both show it.
import type { Cause, Overview, Subscriber } from "@todoke/operations/contract";
import { causeTable } from "@todoke/operations/contract/causes";
import { type ShownState, toShownState } from "../components/pill.tsx";
import type { Words } from "../text/text.ts";

export interface Health {
  readonly state: ShownState;
  /** Events get no further. A stage before this one may be stalled too, but is not the cause. */
  readonly isStuck?: boolean;
  readonly mark?: Mark | undefined;
}

/** A label for a problem that the state does not show. The problem's card has the details. */
export interface Mark {
  readonly kind: keyof Words["pipeline"]["marks"] | "undelivered";
  readonly severity: Cause["severity"];
}

export const markLooks = {
  critical: { tone: "bad", icon: "stop" },
  warning: { tone: "warn", icon: "warning" },
  info: { tone: "calm", icon: "info" },
} as const;

export const isCritical = ({ severity }: Cause): boolean => severity === "critical";

/**
 * Progress counts the last minutes, so it can be healthy beside a problem. An error is reported
 * before the stall that it causes, and stopped events do not hold other events back. Then the
 * problem decides the state, so that it agrees with the problem's card.
 */
export function withCauses(health: Health, causes: readonly Cause[], overview: Overview): Health {
  const mark = chooseMark(causes, overview);
  if (!isCalm(health)) return { ...health, mark };
  if (causes.some(isCritical)) return { state: "critical", mark };
  const isRetrying = mark?.kind === "errors" && mark.severity === "info";
  return { state: isRetrying ? "recovering" : health.state, mark };
}

export function judgeSubscriber(subscriber: Subscriber, overview: Overview | undefined): Health {
  if (subscriber.progress === undefined) return { state: "unmonitored" };
  const state = toShownState(subscriber.progress);
  const health = { state, isStuck: state === "stalled" };
  if (overview === undefined) return health;
  const causes = overview.causes.filter((cause) => isAbout(cause, subscriber));
  return withCauses(health, causes, overview);
}

/**
 * Returns the mark of the first cause that has one.
 *
 * @param causes the most urgent first
 */
export function chooseMark(causes: readonly Cause[], { consumer }: Overview): Mark | undefined {
  return causes.flatMap(({ code, severity, source, error, paused_until }): Mark[] => {
    const kind = paused_until ? "backingOff" : causeTable[code].mark;
    // Without a source or an error, these two codes only say that the stage is stalled or behind.
    const repeatsState =
      (code === "not_recording" || code === "not_announcing") && !source && !error;
    if (kind === "none" || repeatsState) return [];
    // One cause stands for both changes.
    const isResuming = kind === "pausing" && consumer?.state !== "pausing";
    return [{ kind: isResuming ? "resuming" : kind, severity }];
  })[0];
}

export const isAbout = (cause: Cause, { name, undelivered }: Subscriber): boolean =>
  cause.code === "undelivered" ? undelivered > 0 : cause.subscriber === name;

export const isCalm = ({ state }: Health): boolean => state === "idle" || state === "flowing";
