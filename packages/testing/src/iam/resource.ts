// What a simulated deploy leaves in its account.

export const account = "000000000000";
export const region = "ap-northeast-1";

/** One resource, as it was registered with Pulumi. */
export interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  /** The URN of its parent. */
  readonly parent?: string;
  /** Undefined for a resource that exists only in Pulumi's state. */
  readonly id: string | undefined;
  // biome-ignore lint/suspicious/noExplicitAny: each resource type has its own inputs.
  readonly inputs: Readonly<Record<string, any>>;
  readonly outputs: { readonly [name: string]: unknown; readonly id?: string };
  /** The URN and id of its provider, as in Pulumi's state. A component has none. */
  readonly provider?: string;
  /** Pulumi neither deletes nor replaces the resource. */
  readonly protect: boolean;
  /** The resource stays in the account when the app removes it. */
  readonly retain: boolean;
  /** Inputs that a later deploy does not change. */
  readonly ignoreChanges: readonly string[];
  /** The URNs of the resources that Pulumi completes first: explicit ones, and those of its inputs. */
  readonly dependsOn: readonly string[];
  /** The time of the deploy that created it. A replacement has a later one. */
  readonly created: string;
  /** The app only refers to the resource, with `get`. */
  readonly external?: true;
}
