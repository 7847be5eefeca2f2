// Compares what the app declares with the stage's last deploy, and tells the gate what would be lost.
import { findDeployed, noteAliases } from "./identity.ts";
import {
  describeLeftInbox,
  findLostInbox,
  isEmpty,
  listDeployedReaders,
  type PlannedInbox,
  type ReaderKind,
} from "./inbox-losses.ts";
import { warnOfSstMismatch } from "./insides.ts";
import { createLossGate } from "./loss-gate.ts";
import { describeLostWork, holdsWork, type Loss } from "./losses.ts";
import { findReplacingChange } from "./replacement.ts";
import { type DeployedResource, readDeployed } from "./state.ts";
import {
  type Child,
  findParent,
  isInTree,
  listDeclaredResources,
  transformChildLast,
} from "./tree.ts";

const QUEUE = "aws:sqs/queue:Queue";
const TABLE = "aws:dynamodb/table:Table";

/** An empty list, which makes a resource wait until it is known to lose nothing. */
type Dependencies = $util.Output<$util.Resource[]>;

export interface LossCheck {
  /** @returns an output that resolves when the component's resources may change */
  addComponent(component: $util.Resource, remove: readonly string[]): $util.Output<undefined>;
  /**
   * Call it before SST declares the queue of AWS.
   *
   * @param findFifo gives the queue's type, if its argument has to wait for the component's topic
   */
  watchQueue(queue: $util.Resource | undefined, findFifo: () => unknown): void;
  /** Call it right after the table's constructor. */
  watchTable(table: sst.aws.Dynamo): void;
  /**
   * @param owner the component for the consumer, and the queue of AWS for a subscriber
   * @returns an output that resolves when the function may get this inbox
   */
  watchInbox(functionName: string, owner: $util.Resource, inbox: sst.aws.Dynamo): Dependencies;
}

let ofApp: LossCheck | undefined;

/** @returns the app's one check, or undefined if this command or this stage is not checked */
export function getLossCheck(component: $util.Resource): LossCheck | undefined {
  // `sst refresh` runs the configuration too, but changes no resource.
  if ($app.removal === "remove" || $cli.command === "refresh") return undefined;
  const deployed = readDeployed();
  if (deployed === undefined || !isInTree(component)) {
    warnOfSstMismatch(
      "Todoke cannot compare this deploy with the last one, so nothing was checked. Run sst diff, and make sure that it deletes and replaces no queue or table.",
    );
    return undefined;
  }
  if (deployed.some(holdsWork)) ofApp ??= createLossCheck(component, deployed.filter(holdsWork));
  return ofApp;
}

interface Plan {
  readonly old: DeployedResource | undefined;
  /** The argument that replaces `old`. */
  readonly change: string | undefined;
}

function createLossCheck(
  anyResource: $util.Resource,
  holders: readonly DeployedResource[],
): LossCheck {
  const missing = new Set(holders);
  const changes: Loss[] = [];
  /** The URNs of the deployed components that the app has declared again. */
  const declaredComponents = new Set<string | undefined>();
  const gate = createLossGate(() => {
    if (missing.size > 0) noteDeclared();
    return [...[...missing].map((old) => describeLostWork(old)), ...changes, ...listLeftInboxes()];
  });

  const readers = listDeployedReaders();
  const usedInboxes = new Set<string | undefined>();
  /** A new function of each kind that starts with an empty inbox. */
  const startsEmpty = new Map<ReaderKind, string>();
  function listLeftInboxes(): Loss[] {
    return readers.flatMap((old) => {
      const { kind, owner, inbox } = old;
      const isGone = kind === "consumer" ? !declaredComponents.has(owner.urn) : missing.has(owner);
      const newFunction = startsEmpty.get(kind);
      return isGone && newFunction && !usedInboxes.has(inbox)
        ? describeLeftInbox(old, newFunction)
        : [];
    });
  }

  // The app can also take over a queue with an alias, or make its own a child of the component.
  const noted = new WeakSet<$util.Resource>();
  function noteDeclared(): void {
    for (const { resource } of listDeclaredResources(anyResource)) {
      if (noted.has(resource) || ![QUEUE, TABLE].includes($util.resourceType(resource))) continue;
      noted.add(resource);
      gate.waitFor(findDeployed(resource).apply((old) => old && missing.delete(old)));
    }
  }

  /** Records the loss, if there is one. @returns the dependencies of what would cause it */
  function holdFor(fact: $util.Output<Loss | undefined>): Dependencies {
    const recorded = fact.apply((loss) => {
      if (loss) changes.push(loss);
    });
    gate.waitFor(recorded);
    return $output({ recorded, fact }).apply(async ({ fact: loss }) =>
      loss ? gate.pass(({ name }) => name === loss.name) : [],
    );
  }

  const plans = new WeakMap<object, { child: Child; plan: $util.Output<Plan> }>();
  /** The inboxes of the functions, which must not be replaced while their loss is refused. */
  const inboxHolds = new WeakMap<object, Dependencies>();

  function watch(parent: object | undefined, type: string, findOverrides = () => ({})): void {
    transformChildLast(parent, type, ({ resource, props, opts }) => {
      noteAliases(resource, opts);
      const child = { resource, props: { ...props, ...findOverrides() }, opts };
      // The resource's constructor must finish first.
      const plan = $output(Promise.resolve(resource)).apply(() => makePlan(child));
      plans.set(resource, { child, plan });
      const loss = plan.apply(({ old, change }) =>
        old && change && holdsWork(old) ? describeLostWork(old, change) : undefined,
      );
      const dependsOn = $output([holdFor(loss), parent && inboxHolds.get(parent)]).apply(() => []);
      return { props, opts: $util.mergeOptions(opts, { dependsOn }) };
    });
  }

  function planInbox(inbox: sst.aws.Dynamo): $util.Output<PlannedInbox> {
    return inbox.nodes.table.apply((table): $util.Output<PlannedInbox> => {
      const { child, plan } = plans.get(table) ?? {};
      if (child === undefined || plan === undefined) return planUnwatchedInbox(inbox, table);
      if (child.opts.import) return $output({ name: child.opts.import, mayBeRestored: true });
      return plan.apply(({ old, change }) => {
        const kept = change ? undefined : old;
        const mayBeRestored = kept?.isImported || restoresBackup(child.props);
        return $output({ name: kept?.awsName, mayBeRestored });
      });
    });
  }

  return {
    addComponent(component, remove) {
      gate.allow(remove);
      return findDeployed(component).apply(async (old) => {
        if (old) declaredComponents.add(old.urn);
        // A new component can be one that is missing, under another name.
        await gate.pass((loss) =>
          old ? loss.component === old.urn : !declaredComponents.has(loss.component),
        );
        return undefined;
      });
    },
    watchQueue(queue, findFifo) {
      watch(queue, QUEUE, () => ({ fifoQueue: findFifo() }));
    },
    watchTable: (table) => watch(table, TABLE),
    watchInbox(functionName, owner, inbox) {
      watch(inbox, TABLE);
      const kind = $util.resourceType(owner) === QUEUE ? "subscriber" : "consumer";
      const loss = findDeployed(owner).apply((deployed) =>
        planInbox(inbox).apply((planned) => {
          usedInboxes.add(planned.name);
          if (deployed === undefined && isEmpty(planned)) startsEmpty.set(kind, functionName);
          const old = readers.find((reader) => reader.owner === deployed);
          return old && findLostInbox(functionName, old, planned);
        }),
      );
      const dependencies = holdFor($output(loss));
      inboxHolds.set(inbox, dependencies);
      return dependencies;
    },
  };
}

/** @param args of a table that Pulumi creates */
const restoresBackup = ({
  restoreSourceName,
  restoreSourceTableArn,
}: $util.Inputs): $util.Output<boolean> =>
  $output([restoreSourceName, restoreSourceTableArn]).apply((sources) => sources.some(Boolean));

/** For a table from `get`, or one that SST has declared before Todoke could see its arguments. */
function planUnwatchedInbox(
  inbox: sst.aws.Dynamo,
  table: aws.dynamodb.Table,
): $util.Output<PlannedInbox> {
  const { name } = inbox;
  // `get` does not make the table its child.
  if (findParent(table) !== inbox) return $output({ name, mayBeRestored: true });
  return findDeployed(table).apply((old) =>
    $output({ name: old && name, mayBeRestored: old?.isImported || restoresBackup(table) }),
  );
}

function makePlan(child: Child): $util.Output<Plan> {
  return findDeployed(child.resource).apply((old) =>
    $output({ old, change: old && findReplacingChange(old, child) }),
  );
}
