// Lists the topic's subscriptions. The tags of a subscription's queue say whether it is a Todoke
// subscriber, and what its name and inbox are.
import { paginateListSubscriptionsByTopic } from "@aws-sdk/client-sns";
import { ListQueueTagsCommand } from "@aws-sdk/client-sqs";
import { errorName } from "@todoke/core/base/errors";
import type { OperationsContext } from "./context.ts";
import { type Filter, readSubscriptionFilter } from "./filters.ts";

/** `subscribe(NAME)` of the component gives the subscriber's queue this tag, with NAME as value. */
export const SUBSCRIBER_TAG = "todoke:subscriber";
/** The value of this tag is the deployed name of the subscriber's inbox. */
export const INBOX_TAG = "todoke:inbox";
/** A subscriber's timeout in seconds, if the app has set one. */
export const TIMEOUT_TAG = "todoke:timeout";
/** Only a subscriber with `types` has this tag. Its value is a hash of those types. */
export const TYPES_TAG = "todoke:types";
/**
 * The name to show, in place of the subscriber's. The local system sets it for the example's
 * subscriber. A deployed subscriber is shown by NAME, as in its alarms.
 */
export const NAME_TAG = "todoke:name";
/**
 * A queue with this tag is not listed. The local system counts notifications with such a queue,
 * which is no part of the app.
 */
export const HIDDEN_TAG = "todoke:hidden";
/** The name of the component's Ops table. It tells apart the subscribers of two components. */
export const OPS_TAG = "todoke:ops";

export interface Subscription extends Filter {
  /** Safe to show to viewers. */
  readonly name: string;
  readonly protocol: string;
  /** An ARN, or an address that may hold a secret or personal data. */
  readonly endpoint: string;
  /** No ARN until the subscription is confirmed. */
  readonly subscriptionArn: string;
  /** Of a queue in the event queue's account and region. */
  readonly queueUrl?: string | undefined;
  /** Made by this component's `subscribe`, so Todoke may send to its queue. */
  readonly own: boolean;
  /** Made by the `subscribe` of another component, which has its own undelivered queue. */
  readonly isOfOtherComponent: boolean;
  /** The role may not read its queue's tags. That is usual for the queue of another app. */
  readonly areTagsDenied?: boolean;
  /** Only for a subscriber of this component: the inboxes of the others cannot be read. */
  readonly inbox?: string | undefined;
  readonly timeoutSeconds?: number | undefined;
  readonly typesTag?: string | undefined;
}

interface Context extends Pick<OperationsContext, "sns" | "sqs" | "topicArn" | "queues" | "clock"> {
  readonly tables: { readonly Ops: string };
}

/**
 * Every subscription of the topic, by name, including those that other apps have made. Without
 * `isFresh`, tags and filters can be a minute old.
 */
export async function listSubscriptions(
  context: Context,
  { isFresh = false } = {},
): Promise<Subscription[]> {
  const { sns: client, topicArn: TopicArn } = context;
  const pages = await Array.fromAsync(paginateListSubscriptionsByTopic({ client }, { TopicArn }));
  const subscriptions = pages
    .flatMap(({ Subscriptions = [] }) => Subscriptions)
    .map(async ({ Protocol: protocol = "", Endpoint: endpoint = "", SubscriptionArn = "" }) => {
      const queueUrl = protocol === "sqs" ? toQueueUrl(endpoint, context) : undefined;
      const read = queueUrl === undefined ? {} : await readTags(queueUrl, context, isFresh);
      const tags = read === "denied" ? {} : read;
      if (HIDDEN_TAG in tags) return [];
      const { Ops } = context.tables;
      const own = SUBSCRIBER_TAG in tags && (tags[OPS_TAG] ?? Ops) === Ops;
      const typesTag = own ? tags[TYPES_TAG] : undefined;
      return {
        name: tags[NAME_TAG] ?? tags[SUBSCRIBER_TAG] ?? toDisplayName(endpoint),
        protocol,
        endpoint,
        subscriptionArn: SubscriptionArn,
        queueUrl,
        own,
        isOfOtherComponent: SUBSCRIBER_TAG in tags && !own,
        ...(read === "denied" && { areTagsDenied: true }),
        inbox: own ? tags[INBOX_TAG] : undefined,
        timeoutSeconds: Number(tags[TIMEOUT_TAG]) || undefined,
        typesTag,
        // The filter is read only for a subscriber with `types`, because an app's own role may not
        // allow that call.
        ...(typesTag && (await readSubscriptionFilter(SubscriptionArn, context, isFresh))),
      };
    });
  const listed = (await Promise.all(subscriptions)).flat();
  // Undelivered notifications name their subscriber, so the names of own subscribers must be
  // unique. If another app's subscriber has such a name, it is listed under the name of its
  // endpoint.
  const ownNames = new Set(listed.flatMap(({ own, name }) => (own ? name : [])));
  return listed
    .map((subscription) =>
      !subscription.own && ownNames.has(subscription.name)
        ? { ...subscription, name: toDisplayName(subscription.endpoint) }
        : subscription,
    )
    .toSorted((a, b) => a.name.localeCompare(b.name));
}

/**
 * If SQS denies the role its own queues too, the component's subscribers look like those of other
 * apps. For a component that has deployed subscribers, such a list does not prove that they are
 * gone, or that they retry nothing.
 */
export const mayHideOwnSubscribers = (subscriptions: readonly Subscription[]): boolean =>
  subscriptions.some(({ areTagsDenied }) => areTagsDenied) && !subscriptions.some(({ own }) => own);

function toQueueUrl(arn: string, { topicArn, queues }: Context): string | undefined {
  const regionAndAccountOf = (resourceArn: string) => resourceArn.split(":").slice(3, 5).join();
  if (regionAndAccountOf(arn) !== regionAndAccountOf(topicArn)) return undefined;
  return new URL(resourceNameOf(arn), queues.events).href;
}

/** SQS limits tag calls per account, and every open page lists the subscribers every few seconds. */
const TAG_CACHE_MILLISECONDS = 60_000;
const tagCache = new Map<string, { readAt: number; tags: Record<string, string> }>();

/** A transient error is thrown: the subscriber must not appear under another name meanwhile. */
async function readTags(
  QueueUrl: string,
  { sqs, clock }: Context,
  isFresh: boolean,
): Promise<Record<string, string> | "denied"> {
  const cached = isFresh ? undefined : tagCache.get(QueueUrl);
  if (cached && clock() - cached.readAt < TAG_CACHE_MILLISECONDS) return cached.tags;
  try {
    const { Tags: tags = {} } = await sqs.send(new ListQueueTagsCommand({ QueueUrl }));
    tagCache.set(QueueUrl, { readAt: clock(), tags });
    return tags;
  } catch (error) {
    if (/AccessDenied/.test(errorName(error))) return "denied";
    if (/DoesNotExist|NonExistent/.test(errorName(error))) return {};
    throw error;
  }
}

const resourceNameOf = (arn: string): string => arn.replace(/^([^:]*:){5}(function:)?/, "");

/** The resource of an ARN, the host of a URL, or part of a mail address or phone number. */
function toDisplayName(endpoint: string): string {
  if (endpoint.startsWith("arn:")) return resourceNameOf(endpoint);
  if (/^https?:/.test(endpoint)) return URL.parse(endpoint)?.host ?? "https";
  const at = endpoint.lastIndexOf("@");
  return at < 0 ? `…${endpoint.slice(-4)}` : `${endpoint.slice(0, 2)}…${endpoint.slice(at)}`;
}
