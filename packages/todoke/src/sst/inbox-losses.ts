// When a deploy takes the receipts from a consumer or a subscriber, which are both "readers".
import { asObject } from "@todoke/core/base/object";
import { INBOX_TAG, SUBSCRIBER_TAG } from "@todoke/operations/base/subscriptions";
import { findComponentUrn, type Loss } from "./losses.ts";
import { type DeployedResource, readDeployed } from "./state.ts";

export type ReaderKind = "consumer" | "subscriber";

/** A reader of the last deploy. */
export interface DeployedReader {
  readonly kind: ReaderKind;
  /** What stands for it in the state: the consumer's component, or a subscriber's queue. */
  readonly owner: DeployedResource;
  /** Of its component or subscriber. */
  readonly name: string;
  /** The URN of its component. */
  readonly component: string | undefined;
  /** The name in AWS. */
  readonly inbox: string;
  /** Undefined if the app has supplied the inbox. */
  readonly ownTable: DeployedResource | undefined;
}

export function listDeployedReaders(): DeployedReader[] {
  const deployed = readDeployed() ?? [];
  return deployed.flatMap((owner) => {
    const reader = toReader(owner, deployed);
    if (reader === undefined) return [];
    const table = deployed.find(
      ({ name, isExternal }) => name === `${reader.name}InboxTable` && !isExternal,
    );
    // A name that the app has passed as a secret is encrypted.
    const inbox = typeof reader.inbox === "string" ? reader.inbox : table?.awsName;
    if (inbox === undefined) return [];
    return { ...reader, owner, inbox, ownTable: table?.awsName === inbox ? table : undefined };
  });
}

/**
 * A function's variables are encrypted in the state. But the component's link names the consumer's
 * inbox, and a tag of a subscriber's queue names the subscriber's.
 */
function toReader(owner: DeployedResource, deployed: readonly DeployedResource[]) {
  const { urn, name, inputs } = owner;
  if (urn.endsWith(`todoke:index:Todoke::${name}`)) {
    const names = [`${name}LinkRef`, `${name}TodokeLinkRef`];
    const link = deployed.find((resource) => names.includes(resource.name));
    const { inbox } = asObject(link?.outputs.properties);
    return { kind: "consumer", name, component: urn, inbox } as const;
  }
  const { [SUBSCRIBER_TAG]: subscriber, [INBOX_TAG]: inbox } = asObject(inputs.tags);
  if (typeof subscriber !== "string" || owner.isExternal) return undefined;
  return {
    kind: "subscriber",
    name: subscriber,
    component: findComponentUrn(owner),
    inbox,
  } as const;
}

/** The inbox that this deploy gives a reader. */
export interface PlannedInbox {
  /** Undefined if this deploy creates the table. */
  readonly name: string | undefined;
  /** False if Pulumi has created it without rows, in this deploy or an earlier one. */
  readonly mayBeRestored: boolean;
}

export const isEmpty = ({ name, mayBeRestored }: PlannedInbox): boolean =>
  name === undefined && !mayBeRestored;

const EFFECTS: Readonly<Record<ReaderKind, string>> = {
  consumer: "duplicates would be applied again, and waiting timers would never fire",
  subscriber: "earlier notifications could be handled again",
};

const toLoss = ({ inbox, component, ownTable }: DeployedReader, text: string): Loss => ({
  name: inbox,
  component,
  isProtected: ownTable?.isProtected ?? false,
  text,
});

export function findLostInbox(
  functionName: string,
  old: DeployedReader,
  planned: PlannedInbox,
): Loss | undefined {
  const { kind, inbox, ownTable } = old;
  if (planned.name === inbox) return undefined;
  // A restore goes from Todoke's own table to one that has rows. It loses nothing, but Pulumi would
  // fail at its end if the old table is protected.
  if (ownTable && planned.mayBeRestored) {
    const text = `${functionName} would get another inbox, so the stage would no longer have ${inbox}.`;
    return ownTable.isProtected ? toLoss(old, text) : undefined;
  }
  const other = isEmpty(planned) ? "an empty" : "another";
  return toLoss(
    old,
    `${functionName} would get ${other} inbox in place of ${inbox}, so ${EFFECTS[kind]}.`,
  );
}

/** For a reader that is gone, while a new one of its kind starts empty. That can be a rename. */
export const describeLeftInbox = (old: DeployedReader, newFunction: string): Loss =>
  toLoss(
    old,
    `No function would use ${old.inbox}, the inbox of ${old.name}, and ${newFunction} would start with an empty one. If that is a rename, pass the old table as inbox. Otherwise ${EFFECTS[old.kind]}.`,
  );
