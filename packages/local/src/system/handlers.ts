// Compares each subscriber's handlers with the consumer's definitions, when both have started.
import { isDeepStrictEqual } from "node:util";
import { compareHandlers, describeMissed, describeNote } from "@todoke/core/subscriber/mismatches";
import type { App } from "../base/app.ts";
import type { Started } from "../lambda/function-log.ts";
import { toSubscriberFunctionName } from "../lambda/functions.ts";

/**
 * @param consumer the name of the function
 * @param print gets each finding once, and again if a change of the code brings it back
 */
export function watchHandlers(
  consumer: string,
  subscribers: App["subscribers"],
  print: (line: string) => void,
) {
  const started = new Map<string, Started>();
  const printed = new Map<string, readonly string[]>();
  let hasTwoConsumers = false;
  return {
    onStart(line: Started): void {
      // One file can create the consumers of two components. Its process then logs a start line for
      // each, and no line says which consumer is the handler. So nothing is compared. A deploy does
      // not reset this flag, because the first of the two lines would then be compared.
      const earlier = line.from === consumer ? started.get(consumer) : undefined;
      hasTwoConsumers ||=
        earlier?.definitions !== undefined &&
        line.definitions !== undefined &&
        !isDeepStrictEqual(earlier.definitions, line.definitions);
      if (hasTwoConsumers) return;
      started.set(line.from, line);
      const { definitions, topicUse } = started.get(consumer) ?? {};
      // With `topicUse`, others can publish to the topic too, so these definitions are not all that
      // a subscriber can get.
      if (definitions === undefined || topicUse !== undefined) return;
      for (const [name, { types, shownAs = name }] of Object.entries(subscribers)) {
        const { handlers } = started.get(toSubscriberFunctionName(name)) ?? {};
        if (handlers === undefined) continue;
        const { missed, notes } = compareHandlers({ handlers, types }, definitions);
        const lines = [
          ...missed
            .map(describeMissed)
            .map(({ message, remedy }) => `Warning: subscriber ${shownAs}: ${message} ${remedy}`),
          ...notes.map((note) => `Note: subscriber ${shownAs}: ${describeNote(note)}`),
        ];
        for (const finding of lines) if (!printed.get(name)?.includes(finding)) print(finding);
        printed.set(name, lines);
      }
    },
    /** New definitions must not be compared with the old code's handlers. */
    onDeploy: () => started.clear(),
  };
}
