// Answers the probes with which the API, the sweeper and `todoke check` invoke the consumer.
import type { TimeLeft } from "@todoke/core/base/time";
import { findTimerFaults } from "@todoke/core/consumer/timer-faults";
import { isIgnoredOnlyByWildcard } from "@todoke/core/consumer/wildcard";
import {
  type Probe,
  type ProbeAnswer,
  probeDynamoDb,
  saveNeedsRecord,
} from "@todoke/core/telemetry/probe";
import type { wireConsumer } from "@todoke/core/wiring/consumer";
import { reachAsConsumer } from "./reach-component.ts";
import { assertLinked, publishing } from "./wiring.ts";

interface Probed {
  readonly consumer: ReturnType<typeof wireConsumer>;
  describePublishing(): ProbeAnswer;
  reportDefinitions(timeLeft: TimeLeft): Promise<unknown>;
}

/** @param hasRecord the probe came with a record, as some wrappers need */
export async function answerProbe(
  probe: Probe,
  hasRecord: boolean,
  timeLeft: TimeLeft,
  { consumer, describePublishing, reportDefinitions }: Probed,
): Promise<ProbeAnswer> {
  if (probe.timers)
    return { timerFaults: findTimerFaults(probe.timers, consumer.clock(), consumer) };
  assertLinked();
  const { dynamodb, tables, counters } = publishing;
  const inbox = probeDynamoDb(dynamodb, tables.ProcessedEvents);
  const [table, postgres, reach] = await Promise.all([
    inbox,
    consumer.recorder.recheckDatabases(timeLeft),
    probe.check ? reachAsConsumer(inbox) : undefined,
    // These save the counts that an outage has left, and let an open dashboard learn of a deploy
    // before the next event. `todoke check` must have no effect, so it skips both.
    !probe.check && counters.save(timeLeft),
    !probe.check && reportDefinitions(timeLeft),
    probe.remember && saveNeedsRecord(consumer, hasRecord),
  ]);
  const handledTypes = probe.types?.filter(
    (type) => !isIgnoredOnlyByWildcard(type, consumer.registry),
  );
  const answer = { dynamodb: table, postgres, reach, handledTypes };
  return probe.check ? { ...answer, ...describePublishing() } : answer;
}
