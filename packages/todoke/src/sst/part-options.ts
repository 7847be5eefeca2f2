// Gives the component's options to the resources that are not its children, and so inherit none:
// a subscriber's inbox, the function of `topic.subscribe`, and the stub of `sst dev`.
//
// A stage may already have one of these on another provider, usually the default one. It stays
// there, because a change of provider can replace it, and an inbox would lose its receipts.
import { VisibleError, warn } from "./checks.ts";
import { describeSstMismatch, warnOfSstMismatch } from "./insides.ts";
import { type DeployedResource, readDeployed } from "./state.ts";
import { detectProtection } from "./tree.ts";

type Opts = $util.ComponentResourceOptions;

/** Gives the resource options of a part of the component, by the part's name. */
export type GetPartOptions = (part: string) => Opts;

export interface PartOptions {
  /** For a queue, topic or table. Its `subscribe` passes on a provider only if that is in these options. */
  readonly ofChild: GetPartOptions;
  /** For a subscriber's inbox. That table has no parent, so that SST declares it in `Resource`. */
  readonly ofSubscriberInbox: GetPartOptions;
}

const TABLE = "sst:aws:Dynamo$aws:dynamodb/table:Table";
const SCHEDULE = "Todoke$sst:aws:CronV2$aws:scheduler/schedule:Schedule";
/** What connects the function of SST's `subscribe` to its source. */
const SUBSCRIPTION = /LambdaSubscriber\$aws:\w+\/(topicSubscription|eventSourceMapping):/;

/** @throws VisibleError if the component has a provider, and the stage's state cannot be read */
export function createPartOptions(
  name: string,
  component: $util.ComponentResource,
  { protect, retainOnDelete }: Opts = {},
): PartOptions {
  const provider = component.getProvider("aws:dynamodb/table:Table");
  const deployed = provider ? readDeployed() : [];
  if (deployed === undefined) {
    throw new VisibleError(
      describeSstMismatch(
        `Todoke cannot read the stage's state. ${name} has a provider, so the deploy could replace an inbox, and is refused.`,
      ),
    );
  }
  // If the app gives the component another provider, the parts that had the old one move with it.
  // The old one is read from the sweeper's schedule in the stage's state. The schedule depends on
  // nearly everything, so it still has the old one after a failed deploy.
  const schedule = deployed.find((resource) =>
    resource.urn.endsWith(`${SCHEDULE}::${name}SweeperSchedule`),
  );
  const componentProviders = [provider && $util.resourceName(provider), schedule?.provider].filter(
    Boolean,
  );
  const staysOnOtherProvider = (matches: (resource: DeployedResource) => boolean): boolean =>
    deployed.some(
      (resource) => matches(resource) && !componentProviders.includes(resource.provider),
    );
  if ($dev && provider)
    uploadStubWith(provider, (stub) => staysOnOtherProvider((resource) => resource.name === stub));

  return {
    ofChild(part) {
      const isItsSubscription = (resource: DeployedResource) =>
        resource.name.startsWith(`${part}Subscriber`) && SUBSCRIPTION.test(resource.urn);
      return {
        parent: component,
        provider: staysOnOtherProvider(isItsSubscription) ? undefined : provider,
      };
    },
    ofSubscriberInbox(part) {
      const urn = `::${TABLE}::${part}Table`;
      const protection = detectProtection(component);
      if (protection === "unknown" && protect === undefined) checkUnprotected(name, part, urn);
      const isProtected = protection === "unknown" ? protect : protection === "protected";
      return {
        provider: staysOnOtherProvider((resource) => resource.urn.endsWith(urn))
          ? undefined
          : provider,
        protect: isProtected || undefined,
        // `false` would override the app's `removal`, which retains tables.
        retainOnDelete: retainOnDelete || undefined,
      };
    },
  };
}

/**
 * For a component whose protection is unknown. The component may be protected by its parent, or by
 * a transform.
 *
 * @param urn the end of the inbox's URN
 * @throws VisibleError unless the state shows that the inbox has no protection to lose
 */
function checkUnprotected(name: string, inbox: string, urn: string): void {
  const cause = `Todoke cannot see whether ${name} is protected`;
  const fix = "Set protect to true or false in the third argument of new Todoke.";
  const deployed = readDeployed();
  if (
    !deployed ||
    deployed.some((resource) => resource.urn.endsWith(urn) && resource.isProtected)
  ) {
    throw new VisibleError(
      describeSstMismatch(`${cause}. The deploy could unprotect ${inbox}, and is refused. ${fix}`),
    );
  }
  warnOfSstMismatch(`${cause}, so the inboxes of its subscribers do not inherit that. ${fix}`);
}

/**
 * SST uploads its stub once for each region, and ignores a provider that a function inherits. The
 * stub of the default region is left alone, because the app's own functions share it.
 */
function uploadStubWith(
  provider: $util.ProviderResource,
  staysOnOtherProvider: (stub: string) => boolean,
): void {
  const region: $util.Input<string | undefined> = Reflect.get(provider, "region");
  $output(region).apply((providerRegion) => {
    if (!providerRegion || providerRegion === process.env.SST_AWS_REGION) return;
    const start = `devbridgecode${providerRegion.replaceAll("-", "")}`;
    $transform(aws.s3.BucketObjectv2, (_, opts, stub) => {
      if (opts && stub.toLowerCase().startsWith(start) && !staysOnOtherProvider(stub))
        opts.provider ??= provider;
    });
  });
}

/** A function finds a table by its name, so only in its own region and account. */
export function warnOfDistantInbox(
  name: string,
  inbox: sst.aws.Dynamo,
  queue: sst.aws.Queue,
): void {
  $resolve([inbox.arn, queue.arn]).apply((arns) => {
    const [inboxLocation, queueLocation] = arns
      .map((arn) => arn.split(":"))
      .map(([, , , region, account]) => `${region} (account ${account})`);
    if (inboxLocation === queueLocation) return;
    warn(
      `${name} runs in ${queueLocation}, and cannot reach its inbox in ${inboxLocation}. Todoke does not move an existing inbox. To get a new, empty one, give the subscriber transform: { inbox: (_, opts) => { opts.provider = provider; } }. A protected inbox must be unprotected first.`,
    );
  });
}
