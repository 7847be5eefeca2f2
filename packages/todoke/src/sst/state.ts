// Reads which resources the stage's previous deploy has created. Neither SST nor Pulumi tells a
// program that. But SST downloads the stage's state before it runs the configuration, and names the
// folder in a variable.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { asObject } from "@todoke/core/base/object";

export interface DeployedResource {
  /** It ends with the types of its parents, its own type, and its name. */
  readonly urn: string;
  readonly name: string;
  /** The URN of its parent. */
  readonly parent: string | undefined;
  /** The name of a queue or table in AWS. */
  readonly awsName: string;
  readonly region: string | undefined;
  /** The app only refers to it, with `get`. */
  readonly isExternal: boolean;
  /** It existed before the app took it over, with the option `import`. */
  readonly isImported: boolean;
  /** Its provider's name. A default provider has one such as `default_7_20_0`. */
  readonly provider: string | undefined;
  readonly isProtected: boolean;
  readonly inputs: Readonly<Record<string, unknown>>;
  readonly outputs: Readonly<Record<string, unknown>>;
  /** The URNs of the resources that it depends on. */
  readonly dependencies: readonly string[];
}

/** @see https://github.com/pulumi/pulumi/blob/master/sdk/go/common/apitype/core.go */
interface StoredResource {
  readonly urn: string;
  readonly id?: string;
  readonly parent?: string;
  readonly provider?: string;
  readonly protect?: boolean;
  readonly delete?: boolean;
  readonly external?: boolean;
  readonly importID?: string;
  readonly inputs?: Record<string, unknown>;
  readonly outputs?: Record<string, unknown>;
  readonly dependencies?: string[];
}

const deployedByFile = new Map<string, readonly DeployedResource[] | undefined>();

/**
 * Reads the state only once, because the running deploy changes it.
 *
 * @returns an empty list for a new stage, and undefined if the state is elsewhere or has another form
 */
export function readDeployed(): readonly DeployedResource[] | undefined {
  // SST puts the path after `file://` as it is, so this is no valid URL.
  const folder = process.env.PULUMI_BACKEND_URL?.replace(/^file:\/\//, "") ?? "";
  const file = join(folder, ".pulumi/stacks", $app.name, `${$app.stage}.json`);
  if (!deployedByFile.has(file)) {
    // An entry with `delete` was replaced, and waits for its removal.
    const current = parseResources(readJson(file))?.filter((resource) => !resource.delete);
    deployedByFile.set(file, current?.map(toDeployed));
  }
  return deployedByFile.get(file);
}

function readJson(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}

/**
 * @returns undefined for a state of another form, which must not look like a new stage, or like a
 * stage without providers
 */
function parseResources(state: unknown): StoredResource[] | undefined {
  const { checkpoint } = asObject(state);
  if (!(checkpoint instanceof Object)) return undefined;
  const { resources } = asObject(asObject(checkpoint).latest);
  if (!Array.isArray(resources)) return mentionsResource(state) ? undefined : [];
  if (!resources.every(isStoredResource)) return undefined;
  const awsResources = resources.filter(
    ({ urn, external }) => !external && /(::|\$)aws:\w+\//.test(urn),
  );
  // If there are AWS resources and none names its provider, the state has another form.
  return awsResources.length === 0 || awsResources.some(({ provider }) => provider)
    ? resources
    : undefined;
}

/**
 * Tells an empty state from one of another form. Pulumi leaves out an empty list of resources.
 * After an interrupted first deploy, the state may have only pending operations, which do not
 * count.
 */
const mentionsResource = (state: unknown): boolean =>
  JSON.stringify(state, (key, value) =>
    key === "pending_operations" ? undefined : value,
  ).includes("urn:pulumi:");

const isUrn = (value: unknown): boolean =>
  typeof value === "string" && value.startsWith("urn:pulumi:");

function isStoredResource(value: unknown): value is StoredResource {
  const { urn, provider } = asObject(value);
  return isUrn(urn) && (!provider || isUrn(provider));
}

const toDeployed = ({
  urn,
  id = "",
  parent,
  provider,
  protect,
  external,
  importID,
  inputs,
  outputs = {},
  dependencies,
}: StoredResource): DeployedResource => ({
  urn,
  name: urn.slice(urn.lastIndexOf("::") + 2),
  parent,
  // The id of a queue is its URL.
  awsName: id.slice(id.lastIndexOf("/") + 1),
  region: typeof outputs.arn === "string" ? outputs.arn.split(":")[3] : undefined,
  isExternal: Boolean(external),
  isImported: Boolean(importID),
  // The reference is `URN::ID`.
  provider: provider?.split("::").at(-2),
  isProtected: Boolean(protect),
  inputs: inputs ?? {},
  outputs,
  dependencies: dependencies ?? [],
});
