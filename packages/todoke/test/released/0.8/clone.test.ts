// A clone of version 0.8 that has merged today's sources, and has kept its own files.

import { appendFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { expectStatus, summaryOf } from "../harness/app.ts";
import { useClone } from "../harness/clone.ts";
import { testClone } from "../harness/clone-tests.ts";
import { teaOrder } from "../harness/example.ts";

const clone = useClone("0.8");

testClone(clone);

describe("npm start, with changes in infra/", () => {
  const addToInfra = (code: string) => appendFileSync(clone.path("infra/subscribers.ts"), code);

  async function runOnce(...flags: string[]) {
    writeFileSync(clone.path("order.jsonl"), JSON.stringify(teaOrder("once", 1)));
    const args = ["start", "--", "--once", "--fresh", "--json", "--input", "order.jsonl", ...flags];
    return summaryOf(expectStatus(0, await clone.spawn("npm", args).ended));
  }

  test("it runs an added subscriber with a secret of .env, and `isLocal` is true on any stage", async () => {
    addToInfra(`const link = [new sst.Secret("Greeting")];
      if (isLocal) events.subscribe("Greeter", { handler: "packages/functions/src/greeter.handler", link });`);
    writeFileSync(
      clone.path("packages/functions/src/greeter.ts"),
      `import { writeFileSync } from "node:fs";
      import { Resource } from "sst";
      import { createSubscriber } from "./library/create-subscriber.ts";
      const file = ${JSON.stringify(clone.path("greeting.txt"))};
      export const handler = createSubscriber({ on: async () => writeFileSync(file, Resource.Greeting.value) });`,
    );
    writeFileSync(clone.path(".env"), "SST_SECRET_Greeting=hello\n");
    const { subscribers, configurationError } = await runOnce("--stage", "production");
    expect(Object.keys(subscribers)).toEqual(["Stock", "Greeter"]);
    expect(configurationError).toBeUndefined();
    expect(clone.read("greeting.txt")).toBe("hello");
  });

  test("it runs the plain example if the configuration needs AWS", async () => {
    addToInfra("await new Promise((resolve) => events.topic.arn.apply(resolve));");
    expect(await runOnce()).toMatchObject({ recorded: 1, configurationError: expect.any(String) });
  });
});
