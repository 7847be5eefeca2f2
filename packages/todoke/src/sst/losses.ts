// What a deploy can lose, and the error that refuses it.
import { asObject } from "@todoke/core/base/object";
import { INBOX_TAG } from "@todoke/operations/base/subscriptions";
import { type DeployedResource, readDeployed } from "./state.ts";

export interface Loss {
  /** The name in AWS, which allows the loss if `remove` lists it. */
  readonly name: string;
  /** The URN of the deployed component that it belongs to. */
  readonly component: string | undefined;
  readonly isProtected: boolean;
  /** A sentence for the error. */
  readonly text: string;
  /** The configuration no longer has it, so it may have been renamed. */
  readonly isMissing?: boolean;
}

const QUEUE = /todoke:index:Todoke\$sst:aws:Queue\$aws:sqs\/queue:Queue::/;
const DEAD_LETTERS = /todoke:index:Todoke\$sst:aws:Dynamo\$.*:Table::.*DeadLetterRowsTable$/;

const findByUrn = (urn: string | undefined): DeployedResource | undefined =>
  readDeployed()?.find((resource) => resource.urn === urn);

/** @param part a queue or table of AWS, whose parent is one of SST's */
const findComponentUrn = (part: DeployedResource): string | undefined =>
  findByUrn(part.parent)?.parent;

/** Whether it is one of Todoke's queues, or a table of dead letters. Both hold unfinished work. */
export const holdsWork = ({ urn, isExternal }: DeployedResource): boolean =>
  !isExternal && (QUEUE.test(urn) || DEAD_LETTERS.test(urn));

/** @param change the argument that replaces it. Without one, it is deleted */
export function describeLostWork(old: DeployedResource, change?: string): Loss {
  const { awsName: name, isProtected } = old;
  const [kind, content] = QUEUE.test(old.urn) ? ["queue", "messages"] : ["table", "dead letters"];
  const fate = change
    ? `replaced, because its ${change === "fifoQueue" ? "fifo" : change} changes`
    : `removed, because the configuration no longer declares ${findByUrn(old.parent)?.name ?? old.name}`;
  const text = `The ${kind} ${name} would be ${fate}. Its ${content} would be lost.`;
  return { name, component: findComponentUrn(old), isProtected, text, isMissing: !change };
}

/** The inbox that the last deploy has given a consumer or a subscriber. */
export interface DeployedInbox {
  readonly name: string;
  readonly component: string | undefined;
  /** Undefined if the app has supplied the inbox. */
  readonly ownTable: DeployedResource | undefined;
}

/**
 * A function's variables are encrypted in the state. But the component's link names the consumer's
 * inbox, and a tag of a subscriber's queue names the subscriber's.
 *
 * @param owner the deployed component for the consumer, and the queue for a subscriber
 */
export function findDeployedInbox(owner: DeployedResource): DeployedInbox | undefined {
  const deployed = readDeployed() ?? [];
  const isSubscriber = QUEUE.test(owner.urn);
  const prefix = isSubscriber ? owner.name.replace(/QueueQueue$/, "") : owner.name;
  const ownTable = deployed.find(
    ({ name, isExternal }) => name === `${prefix}InboxTable` && !isExternal,
  );
  const link = deployed.find(({ name }) =>
    [`${prefix}LinkRef`, `${prefix}TodokeLinkRef`].includes(name),
  );
  const stored = isSubscriber
    ? asObject(owner.inputs.tags)[INBOX_TAG]
    : asObject(link?.outputs.properties).inbox;
  const name = typeof stored === "string" ? stored : ownTable?.awsName;
  if (name === undefined) return undefined;
  const component = isSubscriber ? findComponentUrn(owner) : owner.urn;
  return { name, component, ownTable: ownTable?.awsName === name ? ownTable : undefined };
}

/** The inbox that this deploy gives the function. */
export interface PlannedInbox {
  /** Undefined if this deploy creates the table. */
  readonly name: string | undefined;
  /** False if Pulumi has created it without rows, in this deploy or an earlier one. */
  readonly mayBeRestored: boolean;
}

export function findLostInbox(
  reader: string,
  { name, component, ownTable }: DeployedInbox,
  planned: PlannedInbox,
): Loss | undefined {
  if (planned.name === name) return undefined;
  // A restore goes from Todoke's own table to one that has rows. It loses nothing, but Pulumi would
  // fail at its end if the old table is protected.
  if (ownTable && planned.mayBeRestored) {
    const text = `${reader} would get another inbox, so the stage would no longer have ${name}.`;
    return ownTable.isProtected ? { name, component, isProtected: true, text } : undefined;
  }
  const isEmpty = planned.name === undefined && !planned.mayBeRestored;
  const text = `${reader} would get ${isEmpty ? "an empty" : "another"} inbox in place of ${name}. The receipts and timers there would be lost, so duplicates would be applied again.`;
  return { name, component, isProtected: ownTable?.isProtected ?? false, text };
}

const AFTER_RENAME =
  "A renamed component or subscriber would also have an empty inbox, and apply duplicates again. The manual has the steps that keep its receipts.";
const ADD = "add this to the arguments of any new Todoke in the app:";

/** @param losses all of them, also those that `remove` already lists */
export function formatRefusal(losses: readonly Loss[]): string {
  const statement = `remove: [${losses.map(({ name }) => `"${name}"`).join(", ")}]`;
  const protectedNames = losses.flatMap(({ name, isProtected }) => (isProtected ? name : []));
  const steps =
    protectedNames.length === 0
      ? [`Undo the change. Or, if you accept the loss, ${ADD}`, statement]
      : [
          `Undo the change. If you accept the loss, you need two deploys, because these are protected: ${protectedNames.join(", ")}.`,
          "1. Without the change, set protect: false in sst.config.ts, and deploy. If the component has that option, set it there too.",
          `2. Make the change, restore protect, and ${ADD}`,
          statement,
        ];
  return [
    "Todoke refuses this deploy, because it would lose work.",
    ...losses.map(({ text }) => `- ${text}`),
    ...(losses.some(({ isMissing }) => isMissing) ? [AFTER_RENAME] : []),
    ...steps,
    'See "Deploys that lose work" in docs/procedures.md of Todoke.',
  ].join("\n");
}
