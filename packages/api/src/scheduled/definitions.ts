// After each deploy, the sweeper asks the consumer for its definitions. The overview compares them with
// the subscribers' handlers. The consumer does not store them itself: that would cost each start a call.
import { isDeepStrictEqual } from "node:util";
import { asObject } from "@todoke/core/base/object";
import type { DefinedType, DefinitionsColumns, StoredDefinition } from "@todoke/core/ops/columns";
import { flags } from "@todoke/core/ops/kinds";
import { opsItem, putOpsItem } from "@todoke/core/ops/store";
import { needsRecord, type ProbeAnswer } from "@todoke/core/telemetry/probe";
import type { OperationsContext } from "../base/context.ts";
import { sendProbe } from "../base/invoke.ts";
import type * as c from "../contract.ts";
import { ROLLOUT_MILLISECONDS } from "../health/judge/traffic.ts";

const PROBE_MILLISECONDS = 12_000;
/** A failed probe counts for the alarm ConsumerErrors, so probes must not keep it ringing. */
const ASK_AGAIN_MILLISECONDS = 60 * 60_000;

interface Reading {
  readonly overview: Pick<c.Overview, "deployed_at" | "subscribers">;
  readonly definitions: DefinitionsColumns | undefined;
}

/**
 * It makes no call if the last deploy has answered, or if `subscribe` has made no subscriber.
 *
 * @throws if Lambda does not run the consumer, or the answer cannot be saved. The next sweep asks again.
 */
export async function askForDefinitions(
  { overview: { deployed_at, subscribers = [] }, definitions: saved }: Reading,
  context: OperationsContext,
): Promise<void> {
  const { consumer, dynamodb, tables, clock } = context;
  // Under `sst dev`, a probe waits long for a machine that may be off.
  if (!consumer || consumer.live || deployed_at === undefined) return;
  if (!subscribers.some(({ progress }) => progress)) return;
  const now = clock();
  if (saved?.deployed_at === deployed_at && now < (saved.again_at ?? Infinity)) return;

  const invoked = await sendProbe(consumer, {
    probe: { definitions: true },
    withRecord: await needsRecord(dynamodb, tables.Ops),
    abortSignal: AbortSignal.timeout(PROBE_MILLISECONDS),
  });
  const answer: ProbeAnswer = asObject(invoked.kind === "answered" ? invoked.answer : {});
  const isAlone = Array.isArray(answer.definitions) && answer.topicUse === undefined;
  const withSince = (one: DefinedType): StoredDefinition =>
    saved?.types?.find(({ since: _, ...old }) => isDeepStrictEqual(old, one)) ?? {
      ...one,
      since: deployed_at,
    };
  // So soon after the deploy, the old code may have answered.
  const rolledOutAt = Date.parse(deployed_at) + ROLLOUT_MILLISECONDS;
  const next: DefinitionsColumns =
    invoked.kind === "failed"
      ? { deployed_at, types: saved?.types, again_at: now + ASK_AGAIN_MILLISECONDS }
      : {
          deployed_at,
          types: isAlone ? answer.definitions?.map(withSince) : undefined,
          again_at: isAlone && now < rolledOutAt ? rolledOutAt : undefined,
        };
  await putOpsItem(opsItem(flags.definitions, next, now), context);
}
