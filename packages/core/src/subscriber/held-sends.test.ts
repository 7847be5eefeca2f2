import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { HeldSends } from "./held-sends.ts";

test("sends that the handler has started together leave together, and awaited ones in order", async () => {
  const held = new HeldSends({ sentBefore: { sent: [], sent_count: 0 } } as never, {
    isCatchingUp: () => true,
    hasFailed: () => false,
    fail() {},
  });
  const log: string[] = [];
  const hold = (name: string) =>
    held.send([], { part: undefined, mayBeMisled: false }, async () => {
      log.push(`${name} starts`);
      await setTimeout(1);
      log.push(`${name} ends`);
    });
  await Promise.all([hold("a"), hold("b")]);
  await hold("c");
  expect(log).toEqual([]);
  await held.releaseOrRefuse();
  expect(log).toEqual(["a starts", "b starts", "a ends", "b ends", "c starts", "c ends"]);
});
