// What a deploy can lose, and the error that refuses it.
import { type DeployedResource, readDeployed } from "./state.ts";

export interface Loss {
  /** The name in AWS, which allows the loss if `remove` lists it. */
  readonly name: string;
  /** The URN of the deployed component that it belongs to. */
  readonly component: string | undefined;
  readonly isProtected: boolean;
  /** A sentence for the error. */
  readonly text: string;
}

const QUEUE = /todoke:index:Todoke\$sst:aws:Queue\$aws:sqs\/queue:Queue::/;
const DEAD_LETTERS = /todoke:index:Todoke\$sst:aws:Dynamo\$.*:Table::.*DeadLetterRowsTable$/;

const findByUrn = (urn: string | undefined): DeployedResource | undefined =>
  readDeployed()?.find((resource) => resource.urn === urn);

/** @param part a queue or table of AWS, whose parent is one of SST's */
export const findComponentUrn = (part: DeployedResource): string | undefined =>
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
  return { name, component: findComponentUrn(old), isProtected, text };
}

const ADD = "add this to the arguments of any new Todoke in the app:";

/** @param losses all of them, also those that `remove` already lists */
export function formatRefusal(losses: readonly Loss[]): string {
  const statement = `remove: [${losses.map(({ name }) => `"${name}"`).join(", ")}]`;
  const protectedNames = losses.flatMap(({ name, isProtected }) => (isProtected ? name : []));
  const steps =
    protectedNames.length === 0
      ? [`Undo the change. Or, if you accept the loss, ${ADD}`, statement]
      : [
          `Undo the change. If you accept the loss, you need two deploys, because a statement does not help while these are protected: ${protectedNames.join(", ")}.`,
          "1. Without the change, set protect: false in sst.config.ts, and deploy. If the component has that option, set it there too.",
          `2. Make the change, restore protect, and ${ADD}`,
          statement,
        ];
  return [
    "Todoke refuses this deploy, because it would lose work.",
    ...losses.map(({ text }) => `- ${text}`),
    "Todoke has not checked your own tables and queues.",
    ...steps,
    'See "Deploys that lose work" in docs/procedures.md of Todoke.',
  ].join("\n");
}
