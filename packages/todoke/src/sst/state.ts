// What the stage's previous deploy has created. Neither SST nor Pulumi tells a program that. But SST
// downloads the stage's state before it runs the configuration, and names the folder in a variable.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface DeployedResource {
  /** It ends with the types of its parents, its own type, and its name. */
  readonly urn: string;
  readonly name: string;
  /** Its provider's name. A default provider has one such as `default_7_20_0`. */
  readonly provider: string | undefined;
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Their URNs. */
  readonly dependencies: readonly string[];
}

/** @see https://github.com/pulumi/pulumi/blob/master/sdk/go/common/apitype/core.go */
interface StateFile {
  readonly checkpoint?: {
    readonly latest?: {
      readonly resources?: readonly {
        urn: string;
        provider?: string;
        delete?: boolean;
        inputs?: Record<string, unknown>;
        dependencies?: string[];
      }[];
    };
  };
}

let deployed: readonly DeployedResource[] | undefined;

/**
 * It reads the state once, because the running deploy changes it.
 *
 * @returns an empty list for a new stage, and undefined if this SST keeps its state elsewhere
 */
export function readDeployed(): readonly DeployedResource[] | undefined {
  if (deployed) return deployed;
  // SST puts the path after `file://` as it is, so this is no valid URL.
  const folder = process.env.PULUMI_BACKEND_URL?.replace(/^file:\/\//, "") ?? "";
  const file = join(folder, ".pulumi/stacks", $app.name, `${$app.stage}.json`);
  if (!existsSync(file)) return undefined;
  const state: StateFile = JSON.parse(readFileSync(file, "utf8"));
  // An entry with `delete` was replaced, and waits for its removal.
  deployed = (state.checkpoint?.latest?.resources ?? [])
    .filter((one) => !one.delete)
    .map(({ urn, provider, inputs = {}, dependencies = [] }) => ({
      urn,
      inputs,
      dependencies,
      name: urn.slice(urn.lastIndexOf("::") + 2),
      // The reference is `URN::ID`.
      provider: provider?.split("::").at(-2),
    }));
  return deployed;
}
