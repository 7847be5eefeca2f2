// What the rehearsals of `npm run prove` share.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { expect } from "vitest";
import { ofType } from "./deployed.ts";
import type { Rehearsal } from "./rehearsal.ts";

export const slow = { timeout: 1_500_000 };
export const WITHOUT_QUESTION = "exec npm run prove -- --yes";
export const until = (said: () => string, text: string) =>
  expect.poll(said, { timeout: 400_000 }).toContain(text);

/** The last command of SST was a removal, and it has deleted a whole stage. */
export function expectRemoved({ aws }: Rehearsal): void {
  const { resources, removed } = aws.lastChange();
  expect(resources).toEqual([]);
  expect(ofType(removed, "dynamodb/table:Table")).toHaveLength(11);
}

export const CONFIG = "packages/prove/sst.config.ts";
export const START_OF_APP = "    const { buildVersion }";
/** Every resource is registered before this. */
export const END_OF_APP = "    return {\n      stage:";

/** Code for `withChange` that throws the first few times that it runs. */
export function failing(clone: string, times: number, message: string): string {
  const mark = JSON.stringify(join(clone, `failures-${randomUUID()}`));
  return `const fs = process.getBuiltinModule("fs");
    fs.appendFileSync(${mark}, "x");
    if (fs.statSync(${mark}).size <= ${times}) throw new Error("${message}");\n$&`;
}
