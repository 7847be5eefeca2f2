// Deploys a release's app to the simulated account.
import type { Resource } from "@todoke/testing/iam/resource";
import { afterAll, beforeAll, expect } from "vitest";
import { type Account, openAccount } from "../../sst/deploy.ts";
import { isCode, updatedInputs } from "../../sst/replacement.ts";
import type { App } from "./app.ts";
import type { Fields, Json } from "./frozen.ts";

/** Opens an account for the tests of a `describe`. That also gives the app SST's types. */
export function useStage(app: App) {
  let account: Account;
  beforeAll(async () => {
    account = await openAccount(app.folder);
  });
  afterAll(() => account?.close());

  let resources: readonly Resource[] = [];
  function named(name: string): Resource {
    const all = resources.filter((one) => one.name === name);
    // A component can have the name of a resource of AWS.
    const found = all.find(({ id }) => id !== undefined) ?? all[0];
    if (found === undefined) throw new Error(`The deploy has no ${name}`);
    return found;
  }
  return {
    named,
    inputsOf: (name: string) => named(name).inputs,
    arnOf: (name: string) => String(named(name).outputs.arn),
    resources: () => resources,
    inputs: () => resources.map((one): Json => one.inputs),
    environment: () => account.environment,
    async deploy() {
      const deployment = await account.deploy("--stage", "production");
      expect(deployment.succeeded, deployment.said).toBe(true);
      resources = deployment.resources;
    },
    /** What a role's own policies allow on a resource. */
    actionsOf: (role: string, resource: unknown): string[] =>
      named(role)
        .inputs.inlinePolicies.flatMap(({ policy }: Json) => JSON.parse(policy))
        .filter(
          (one: Json) => (one.effect ?? "Allow") === "Allow" && one.resources.includes(resource),
        )
        .flatMap(({ actions }: Json) => actions),
    /** As in `deployed.json`: by the names under which Pulumi finds them again. */
    lasting: (): Fields =>
      Object.fromEntries(
        resources
          .filter(({ type }) => type in FIXED_INPUTS)
          .toSorted((a, b) => (a.urn < b.urn ? -1 : 1))
          .map((one) => [one.urn.split("::").slice(2).join("::"), fixedFactsOf(one)]),
      ),
    /** The same for every resource of AWS but the code, with each input that would replace it. */
    allLasting: (): Fields =>
      Object.fromEntries(
        resources
          .filter(({ type }) => type.startsWith("aws:") || type in FIXED_INPUTS)
          .filter((resource) => !isCode(resource))
          .toSorted((a, b) => (a.urn < b.urn ? -1 : 1))
          .map((resource) => [
            // SST names a mapping after a hash of its queue's random name.
            resource.urn
              .split("::")
              .slice(2)
              .join("::")
              .replace(/\w{6}(?=EventSourceMapping$)/, ""),
            { ...fixedFactsOf(resource), ...findReplacingInputs(resource, resources) },
          ]),
      ),
  };
}

/** An input can hold the random name of another resource. It gets that resource's fixed name instead. */
function findReplacingInputs(resource: Resource, resources: readonly Resource[]): Fields {
  const { inputs, outputs, ignoreChanges } = resource;
  const replacing = Object.entries(inputs).filter(
    ([name]) =>
      !updatedInputs(
        resource,
        { ...inputs, [name]: "changed" },
        `${outputs.region}`,
        ignoreChanges,
      ),
  );
  let text = JSON.stringify(Object.fromEntries(replacing));
  for (const other of resources) {
    if (other.inputs.name && other.ignoreChanges.includes("name"))
      text = text.replaceAll(other.inputs.name, `<${other.name}>`);
  }
  return JSON.parse(text);
}

/** The resources that hold data or an address, with the inputs that an upgrade must not change. */
const FIXED_INPUTS: Record<string, readonly string[]> = {
  "aws:dynamodb/table:Table": [
    "hashKey",
    "rangeKey",
    "attributes",
    "globalSecondaryIndexes",
    "ttl",
  ],
  "aws:sqs/queue:Queue": ["fifoQueue"],
  "aws:sns/topic:Topic": ["fifoTopic"],
  "aws:lambda/functionUrl:FunctionUrl": [],
  "aws:cloudfront/distribution:Distribution": [],
  "sst:sst:Secret": [],
  "aws:lambda/function:Function": [],
};

function fixedFactsOf({ type, inputs, ignoreChanges, provider }: Resource): Fields {
  const given = FIXED_INPUTS[type]?.filter((name) => inputs[name] !== undefined) ?? [];
  return {
    // Another name replaces it. SST's random names do not count, because Pulumi ignores their changes.
    ...(inputs.name && { fixedName: ignoreChanges.includes("name") ? null : inputs.name }),
    // Another provider can mean another region or account. The default one is named by its version.
    ...(provider && !provider.includes("::default_") && { provider: provider.split("::").at(-2) }),
    // Adding a range key or a local index replaces a table, so their absence counts too.
    ...(inputs.hashKey && {
      rangeKey: null,
      localIndexes: inputs.localSecondaryIndexes?.length ?? 0,
    }),
    ...Object.fromEntries(given.map((name) => [name, byName(inputs[name])])),
  };
}

/** A later version may add indexes, so each is compared by its name. */
const byName = (value: unknown): unknown =>
  Array.isArray(value)
    ? Object.fromEntries(value.map(({ name, ...facts }) => [name, facts]))
    : value;
