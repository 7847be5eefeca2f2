// The options of `new Todoke` and of its `subscribe`. The type parameter `Missing` is `undefined`
// where an optional value may also be passed as `undefined`.
import type { Transform } from "./transform.ts";

/** The arguments of a function that reads a queue, without those that Todoke sets itself. */
export type ReaderArgs = Omit<sst.aws.FunctionArgs, "timeout" | "url">;

export interface TodokeArgs<Missing = never> {
  /**
   * The function that records your events: a handler made with `createConsumer`.
   *
   * It may read and write `tables`. For anything else, such as a Postgres database, add a `link` as for
   * any other function.
   *
   * With `versioning`, the published version gets the messages, so its provisioned concurrency is used.
   * That also holds for a subscriber.
   *
   * @example
   *
   * ```ts
   * {
   *   consumer: "src/consumer.handler"
   * }
   * ```
   *
   * With more arguments:
   *
   * ```ts
   * {
   *   consumer: {
   *     handler: "src/consumer.handler",
   *     memory: "2 GB",
   *     link: [database],
   *     vpc
   *   }
   * }
   * ```
   */
  consumer: string | ReaderArgs;
  /**
   * The DynamoDB tables that your events read and write. The consumer finds their names in `Resource`,
   * and the dashboard shows the rows that an event wrote.
   *
   * @default `[]`
   */
  tables?: readonly sst.aws.Dynamo[] | Missing;
  /**
   * Days until the inbox row of a sent event expires, with its notification. The event's receipt
   * never expires, so the event is not applied again. A change affects events sent afterwards.
   *
   * @default `30`
   */
  retentionDays?: number | Missing;
  /**
   * An existing queue. Events wait there during an outage, so it must allow at least 100 receives.
   * Its visibility timeout must be at least 200 seconds.
   *
   * The consumer starts when the subscribers from `subscribe` exist. Deploy any other subscription
   * first, or it misses the events that are already waiting.
   *
   * @default A queue is created.
   * @example
   *
   * ```ts
   * const deadLetterQueue = new sst.aws.Queue("MyDeadLetterQueue");
   * const queue = new sst.aws.Queue("MyQueue", {
   *   visibilityTimeout: "200 seconds",
   *   dlq: { queue: deadLetterQueue.arn, retry: 1000 }
   * });
   * new Todoke("Invoices", { queue, deadLetterQueue, consumer: "src/consumer.handler" });
   * ```
   */
  queue?: sst.aws.Queue | Missing;
  /**
   * The existing dead-letter queue of `queue`. It holds a copy of each open dead letter. It may be
   * shared: Todoke never deletes messages of other queues.
   *
   * @default A queue is created.
   */
  deadLetterQueue?: sst.aws.Queue | Missing;
  /**
   * An existing topic for the notifications. If it is FIFO, `subscribe` needs `fifo: true`.
   *
   * @default A topic is created.
   */
  topic?: sst.aws.SnsTopic | Missing;
  /**
   * An existing inbox table, for example one restored from a backup. It also holds the receipts.
   *
   * @default A table is created.
   * @example
   *
   * ```ts
   * {
   *   inbox: sst.aws.Dynamo.get("RestoredInbox", "shop-production-InvoicesInboxTable-restored")
   * }
   * ```
   */
  inbox?: sst.aws.Dynamo | undefined;
  /**
   * Keep the order of events within a message group: the queues and the topic are created as FIFO.
   * Also set it if you pass a FIFO `queue`. A FIFO topic delivers only to queues.
   *
   * Changing it replaces the queues and the topic, so the deploy is refused until `remove` allows it.
   *
   * @default `false`
   */
  fifo?: boolean | Missing;
  /**
   * The queues and tables that this deploy may lose, by their names in AWS. Todoke refuses a deploy
   * that would delete or replace one of its queues, or give a function an empty inbox. The error
   * prints this list. It counts for all components of the app, and you can delete it afterwards.
   */
  remove?: readonly string[] | Missing;
  /**
   * The maximum number of consumers that run at once, at least 2. Use this instead of reserved
   * concurrency, with which Lambda keeps receiving messages that it cannot process.
   *
   * Set it in production. Lambda does not scale down when events fail, so retries against a service
   * that hangs can use all of the account's concurrency.
   *
   * @default No limit. Under `sst dev`: 2.
   */
  maximumConcurrency?: number | Missing;
  /**
   * Retry a failed event after about 2, 5, 15 and 45 seconds, and then at the queue's visibility
   * timeout. With `false`, every retry waits for that timeout. That is then also the default of each
   * subscriber.
   *
   * @default `true`
   */
  quickRetries?: boolean | Missing;
  /**
   * The dashboard and its API. With `false`, neither is deployed.
   *
   * Access needs a token. The secret `OpsTokens` holds their hashes and is read at each deploy.
   *
   * @default `{}`
   */
  dashboard?: false | TodokeDashboardArgs<Missing> | Missing;
  /**
   * Where alarms go: email addresses, or a topic that CloudWatch may publish to. Without it, no
   * alarms and no CloudWatch dashboard are created.
   *
   * @default `[]`
   * @example
   *
   * ```ts
   * {
   *   onCall: $app.stage === "production" ? ["oncall@example.com"] : []
   * }
   * ```
   */
  onCall?: readonly string[] | sst.aws.SnsTopic | Missing;
  /**
   * Send the overview's sentence when a problem needs action, and when it is over. It has a link to
   * the dashboard, and no payload. The sweeper sends it, so keep `onCall` for the case that Todoke
   * itself is down.
   *
   * @default No alerts are sent.
   * @example
   *
   * ```ts
   * {
   *   alerts: { slack: new sst.Secret("AlertWebhook"), language: "ja" }
   * }
   * ```
   */
  alerts?: TodokeAlertsArgs<Missing> | undefined;
  /**
   * Change how this component creates its resources, with an object or a function, as in
   * [SST's components](https://sst.dev/docs/components#transform).
   *
   * @example
   *
   * ```ts
   * {
   *   transform: {
   *     inbox: { tags: { team: "billing" } },
   *     sweeper: { memory: "512 MB" },
   *     queue: (args) => {
   *       args.kmsMasterKeyId = "alias/billing";
   *     }
   *   }
   * }
   * ```
   */
  transform?: TodokeTransform<Missing> | Missing;
}

/** Set either `slack` or `topic`. */
export interface TodokeAlertsArgs<Missing = never> {
  /** A secret with the URL of an incoming webhook. */
  slack?: sst.Secret | Missing;
  /** A standard topic. It may be the one of `onCall`. */
  topic?: sst.aws.SnsTopic | Missing;
  /** @default `"en"` */
  language?: "en" | "ja" | Missing;
  /**
   * For the times in an alert, such as `"Europe/Berlin"`.
   *
   * @default `"Asia/Tokyo"` for Japanese, otherwise `"UTC"`.
   */
  timeZone?: string | Missing;
}

/**
 * A function keeps its `environment`, `permissions`, `link`, `copyFiles`, `nodejs` and `transform`, and
 * yours are added. In `(args) => …`, these six start empty. `$transform` cannot remove Todoke's either.
 *
 * A `timeout` must be at least 10 seconds, because a function starts no work in its last seconds. From
 * 60 seconds for the consumer, or 90 for the sweeper, it can cause duplicate notifications.
 *
 * The deploy refuses a transform of a resource that you passed yourself.
 */
export interface TodokeTransform<Missing = never> {
  /** The event queue. */
  queue?: Transform<aws.sqs.QueueArgs> | Missing;
  deadLetterQueue?: Transform<aws.sqs.QueueArgs> | Missing;
  /** The dead-letter queue of the subscribers. */
  undelivered?: Transform<aws.sqs.QueueArgs> | Missing;
  topic?: Transform<aws.sns.TopicArgs> | Missing;
  inbox?: Transform<aws.dynamodb.TableArgs> | Missing;
  ops?: Transform<aws.dynamodb.TableArgs> | Missing;
  /** The table of dead letters. */
  deadLetters?: Transform<aws.dynamodb.TableArgs> | Missing;
  consumer?: Transform<sst.aws.FunctionArgs> | Missing;
  sweeper?: Transform<sst.aws.FunctionArgs> | Missing;
  api?: Transform<sst.aws.FunctionArgs> | Missing;
}

export interface TodokeDashboardArgs<Missing = never> {
  /**
   * The CloudFront router in front of the dashboard. With `false`, the dashboard uses its Lambda
   * function's public URL, which deploys in seconds. A token is still required.
   *
   * On your own router, the dashboard takes every path of `domain`. Without `domain` it takes every
   * host, which is right only for a router that serves nothing else. The deploy fails if one of the
   * app's sites has the same address, but it cannot see the routes of other apps and stages.
   *
   * Unless that router has `protection`, the function's URL is public too, and requests without a
   * token use the account's Lambda concurrency.
   *
   * On that router, set `errorCachingMinTtl: 0` for the codes 500, 502, 503 and 504. Otherwise
   * CloudFront repeats an error for ten seconds.
   *
   * @default A `Router` is created, and the function accepts requests only from it.
   * @example
   *
   * ```ts
   * {
   *   router: { instance: router, domain: "events.example.com" }
   * }
   * ```
   */
  router?: false | { instance: sst.aws.Router; domain?: string | Missing } | Missing;
  /**
   * Accept tokens of your own issuer, instead of those in the secret `OpsTokens`.
   *
   * @example
   *
   * ```ts
   * {
   *   jwt: {
   *     jwksUrl: "https://example.auth0.com/.well-known/jwks.json",
   *     issuer: "https://example.auth0.com/",
   *     audience: "https://events.example.com",
   *     algorithms: ["RS256"],
   *     roleClaim: "permissions",
   *     roles: { "events:read": "viewer", "events:act": "operator" }
   *   }
   * }
   * ```
   */
  jwt?:
    | {
        jwksUrl: $util.Input<string>;
        issuer: $util.Input<string>;
        audience: $util.Input<string>;
        algorithms: string[];
        /** A claim, or a path of claims such as `realm_access.roles`. */
        roleClaim: string;
        /** Maps the issuer's roles to Todoke's. */
        roles: Record<string, "viewer" | "operator" | "admin">;
      }
    | Missing;
  /**
   * Refuse every action, for all roles.
   *
   * @default `false`
   */
  readOnly?: boolean | Missing;
  /**
   * The folder of a page that you built yourself.
   *
   * @default Todoke's page.
   */
  page?: string | Missing;
}

export interface TodokeSubscriberArgs<Missing = never> extends Omit<ReaderArgs, "transform"> {
  /**
   * The event types that it gets, from 1 to 150. They become the subscription's filter policy, so
   * SNS drops all others before they reach its queue.
   *
   * SNS can take 15 minutes to apply a change. Until then, it may drop a type that you have added.
   * By default, SNS allows 200 filters on a topic.
   *
   * @default All types.
   * @example
   *
   * ```ts
   * invoices.subscribe("Mail", { handler: "src/mail.handler", types: ["invoice.paid"] });
   * ```
   */
  types?: readonly string[] | undefined;
  /**
   * The DynamoDB tables that the subscriber reads, or writes to with `once`. It may get their rows
   * and query them, also by an index. Anything else needs a `link`, as in any function.
   *
   * @default `[]`
   */
  tables?: readonly sst.aws.Dynamo[] | Missing;
  /**
   * The time for one notification, from 10 seconds to 15 minutes. Include ten seconds for Todoke's
   * own writes. Each notification then has its own invocation. Apart from `quickRetries`, a failed
   * one is retried after six times this time, plus 20 seconds.
   *
   * @default 30 seconds for a batch of up to ten notifications.
   * @example
   *
   * ```ts
   * invoices.subscribe("Review", { handler: "src/review.handler", timeout: "3 minutes" });
   * ```
   */
  timeout?: `${number} ${"second" | "seconds" | "minute" | "minutes"}` | Missing;
  /**
   * How often SQS delivers a message before it is stored as undelivered, from 1 to 1,000. All
   * attempts must fit into 13 days. A copy that has to wait for another copy also uses an attempt.
   *
   * @default `200`
   */
  maxAttempts?: number | Missing;
  /**
   * Retry a failed notification after about 2, 5, 15 and 45 seconds, and then at the usual pause.
   * Each of these retries uses an attempt.
   *
   * @default `true`, unless `maxAttempts` is set, a transform allows fewer than 100 receives, or the
   * component has `quickRetries: false`.
   */
  quickRetries?: boolean | Missing;
  /**
   * The maximum number of functions that run at once, at least 2. Set it in production, as for the
   * consumer.
   *
   * @default No limit. Under `sst dev`: 2.
   */
  maximumConcurrency?: number | Missing;
  /**
   * An existing inbox of this subscriber, for example one restored from a backup. Name it as the
   * table that it replaces, so that `Resource` keeps its type. Each subscriber needs its own.
   *
   * @default A table is created.
   * @example
   *
   * ```ts
   * {
   *   inbox: sst.aws.Dynamo.get("MailInbox", "shop-production-MailInboxTable-restored")
   * }
   * ```
   */
  inbox?: sst.aws.Dynamo | undefined;
  /** The transforms of any function, and those of the subscriber's `queue` and `inbox`. */
  transform?: (NonNullable<ReaderArgs["transform"]> & SubscriberTransform<Missing>) | Missing;
}

interface SubscriberTransform<Missing = never> {
  queue?: Transform<aws.sqs.QueueArgs> | Missing;
  inbox?: Transform<aws.dynamodb.TableArgs> | Missing;
}
