// The English texts of the overview: its heading, its charts, and the card of each problem. Alerts
// use the same texts.
import { of } from "./plural.ts";

/** The fields of a cause, as text. */
type Details = Readonly<Record<"since" | "subscriber" | "types" | "count", string>>;

const refusal = (why: string, advice: string): readonly [string, string] => [why, advice];

export const words = {
  chart: {
    asTable: "As a table",
    asChart: "As a chart",
    time: "Time",
    nothing: (title: string) => `${title}: nothing in this time range.`,
    deploy: (last: string) => `Last deploy: ${last}`,
    unfinished: "so far",
    total: "Total",
    summary: (name: string, last: string, most: string) => `${name}: last ${last}, at most ${most}`,
  },
  overview: {
    state: {
      loading: "Checking …",
      api: "The API",
      unknown: "State unknown.",
      unanswered: (service: string) => `${service} does not answer.`,
      noProgress: (name: string) => `There are no current figures for ${name}.`,
      silent: (name: string) =>
        `Notifications wait for ${name}, and it reports no progress. Check its log.`,
      noDataSince: (service: string, at: string) => `${service} has not answered since ${at}.`,
      old: (at: string, sentence: string) => `At ${at}: ${sentence}`,
      nothingYet: "No events yet.",
      sentence: (cause: string) => `${cause}.`,
      act: "Action needed.",
      wait: "No action needed yet.",
      healthy: "No problems.",
    },
    activity: {
      sending: "Events are being recorded and sent.",
      recording: "Events are being recorded.",
      onlyKnown: "The latest events were duplicates, or superseded.",
      ignoring: "The latest events were of ignored types.",
      notRecording: "The last minute had no new event to record.",
      silent: (time: string) => `No event for ${time}.`,
    },
    asOf: (at: string) => `The figures below are from ${at}.`,
    estimates:
      "The charts are an estimate, for example because of a crash or an upgrade in this range. ",
    delays:
      "On AWS, queue counts can be a minute late, and the age of a queue's oldest message several minutes.",
    nothingYetBody: "Send a message to the event queue, and it appears here within seconds.",
    openSandbox: "Send one in the Sandbox",
    problems: "Problems",
    problemCount: (count: string) => of(count, "problem"),
    age: (time: string) => `for ${time}`,
    units: {
      waiting: (count: string) => `${count} waiting`,
      unsent: (count: string) => `${count} not sent`,
      overdue: (count: string) => `${count} overdue`,
      events: (count: string) => of(count, "event"),
      warnings: (count: string) => of(count, "warning"),
      requests: (count: string) => of(count, "request"),
    },
    severity: { critical: "Critical", warning: "Warning", info: "Recovers by itself" },
    waiting: "Waiting",
    buttons: {
      events: "Show the events",
      retrying: "Show the retrying events",
      sweeper: "Open Sweeper",
      subscribers: "Open Subscribers",
      system: "Open System",
      types: "Open Types",
      job: "Show the running job",
      log: "Open the consumer's log",
      dead_letter: "Review and resolve",
      undelivered: "Review and send again",
    },
    cards: {
      sources: {
        consumer: "The consumer",
        lambda: "Lambda",
        dynamodb: "DynamoDB",
        postgres: "Postgres",
        dead_letters: "Storing dead letters",
        sns: "SNS",
      },
      outages: {
        consumer: () => "The consumer cannot start",
        lambda: () => "Lambda does not run the consumer",
        dynamodb: (since: string) => `DynamoDB has refused writes since ${since}`,
        postgres: (since: string) => `Writes to Postgres have failed since ${since}`,
        dead_letters: (since: string) => `Storing dead letters has failed since ${since}`,
        sns: (since: string) => `SNS has refused notifications since ${since}`,
      },
      advice: {
        consumer: "No event is recorded until you fix the error or roll back the deploy.",
        lambda: "Lambda probably throttles it. Check the function's reserved concurrency.",
        vpc: "Lambda cannot connect it to its VPC. Check the function's `vpc`.",
        key: "Its KMS key cannot be used. Check the key's state and policy.",
        dynamodb: "This is probably an outage. Check AWS Health. SQS retries the events.",
        throttled: "The writes are throttled. Check the table's capacity. SQS retries the events.",
        table:
          "The consumer cannot use a table. Check that it is in `tables`, and that its name is not hard-coded. SQS retries the events.",
        postgres: "Check that the database accepts writes. SQS retries the events.",
        postgresDenied:
          "Postgres denies access. Check the consumer's database user. SQS retries the events.",
        migration: "A migration is probably missing. Apply it. SQS retries the events.",
        connections:
          "Postgres has too many connections. Lower the consumer's concurrency. SQS retries the events.",
        dead_letters: "SQS retries. Check the permissions for the dead-letter table and queue.",
        sns: "This is probably an outage. Check AWS Health.",
        snsDenied: "Publishing is denied. Check the permissions for the topic.",
        snsThrottled: "Publishing is throttled. Check the account's quota.",
        noTopic: "The topic does not exist. Run `todoke check`.",
        recovered: "SQS retries the failed ones within 200 seconds.",
        devStopped:
          "Queued events and notifications are kept. Start sst dev, or run sst deploy to process them on AWS.",
        load: "Check what load() reads or calls.",
        transaction: "The function of transaction() throws RetryAfter. Check what it waits for.",
        notYet:
          "Their definition threw NotYet. SQS retries them, and they become dead letters when their waiting time is over.",
        waitEnds: "Find out why what they wait for does not arrive. ",
        typeIgnored:
          "Its definition is probably misspelled. Fix it, and have the sender deliver them again. To drop the type, add its full name to `ignore`.",
        rowMissing: "It changes a row that does not exist yet. SQS retries it until its deadline.",
        notCommitted:
          "The transaction that sent them is still open. They are handled after its commit.",
        noDatabase:
          "`createConsumer` lacks the option `database`. Add it and deploy. The events are kept, and are then handled.",
        commitUnknown:
          "Give the producer and the consumer the same table `todoke_receipts`. After an hour, the events become dead letters.",
        subscriberWaits:
          "The subscriber threw NotYet. SQS retries these notifications, and they become undelivered when their waiting time is over.",
        hotRow:
          "Too many events change the same row. If they only add to it, wrap that write in `mergeable`. Otherwise spread them over more rows.",
        paused:
          "No event is recorded until it is resumed. Before SQS would delete the waiting events, the sweeper moves them to dead letters.",
        stopped:
          "Publishing failed too often, or SNS refused the notification. Fix the cause, then use Send again.",
        undelivered: "Retries have ended. Fix the subscriber, then use Send again.",
        subscriber: "Check its log. The notifications are retried.",
        stalled:
          "The function probably crashes or times out. Read its log. If that is empty, run `todoke check`.",
        notInvoked:
          "No message is in flight, so the function is probably not invoked. Run `todoke check`.",
        behind: "Work is finished too slowly. Check the function's log and its concurrency.",
        keepFailing:
          "The same messages are retried again and again. The list of retrying events says why.",
        publishing: "The sweeper does not keep up. Check its last runs.",
        slow: "The function is probably busy. If this lasts, check its log.",
        catchingUp: "The sweeper is working through the backlog.",
        sweeper: "Check that its schedule is enabled.",
        sweeperFailing: "Read the error of its last run.",
        sweeperPaused: "Resume it when the pause is no longer needed.",
      },
      byCause: {
        result_dropped: () => ({
          title: "A wrapper drops the consumer's result",
          effect: "Lambda deletes each message that needs a retry, so its event is lost. ",
          advice:
            "Pause the consumer. Make the wrapper await the handler and return its result, and deploy. The producer must then send the lost events again.",
        }),
        all_ignored: ({ since }: Details) => ({
          title: "All events are ignored",
          effect: `Events were recorded until the deploy of ${since}, and none since. `,
          advice:
            "Ignored messages are deleted. Check the consumer's `ignore`, or roll back. The producer must then send them again.",
        }),
        all_rolled_back: ({ since }: Details) => ({
          title: "All events sent with tx are dropped as rolled back",
          effect: `The consumer has found no commit since ${since}. `,
          advice:
            "If the producer has committed them, the consumer's `database` is probably a copy of the producer's. Fix it within 30 days, while the dropped events can be recovered.",
          button: "Show the dropped events",
        }),
        subscriber_missing: ({ subscriber }: Details) => ({
          title: `${subscriber} has lost its subscription`,
          advice:
            "It gets no notifications, and SNS keeps none for it. Run `todoke check`, which says how to restore it. Then send it the events that it has missed.",
        }),
        sent_again: ({ subscriber }: Details) => ({
          title: `Notifications were sent to ${subscriber} again`,
          advice: "They wait in its queue. It has not handled them yet.",
        }),
        checking_missed: ({ subscriber }: Details) => ({
          title: `${subscriber} may have missed more notifications`,
          advice: "The check has not reached the latest events yet. Look again in half an hour.",
        }),
        webhooks_unknown: () => ({
          title: "Refused webhooks cannot be checked",
          advice: "The sweeper cannot read CloudWatch's metrics. Check its access to CloudWatch.",
        }),
        alerts_failing: () => ({
          title: "Alerts cannot be sent",
          advice:
            "Check the Slack webhook or the topic in `alerts`. The sweeper retries every minute.",
        }),
      },
      webhook: {
        title: (name: string, why: string) => `The webhook ${name} refuses requests: ${why}`,
        unnamed: "A webhook refuses requests",
        effect: (count: string) =>
          `${of(count, "request was", "requests were")} refused, and did not reach the queue. `,
        ends: " This ends when the webhook accepts an event, and the refusals have stopped.",
        accepted: (at: string, end: string) =>
          ` It accepted an event at ${at}. Without a further refusal, this ends at about ${end}.`,
        reasons: {
          wrong_signature: refusal("wrong signature", "Compare its secret with the provider's. "),
          wrong_token: refusal("wrong token", "Compare its token with the provider's. "),
          invalid_secret: refusal(
            "its secret has a wrong form",
            "The route's log names the right form. ",
          ),
          wrong_provider: refusal(
            "another provider's signature or token",
            "Check its option `provider`, and the URL at the provider. ",
          ),
          wrong_time: refusal("wrong time", "Check the server's clock. "),
          too_large: refusal("over 6 MiB", "Have the provider send less data. "),
          body_read: refusal(
            "the body was already read",
            "Remove the middleware that reads it from this route. ",
          ),
          not_sent: refusal("it cannot send to SQS", "The route's log has the error. "),
        },
        unknown: refusal("see its log", "Search the logs of your routes for `refused`. "),
      },
      pause: {
        title: (name: string) => `${name} has asked for a pause`,
        effect: (at: string) => `The app threw RetryAfter. The last retry is due at ${at}. `,
        short: "SQS retries after the pause.",
        mayHide:
          " If other message groups wait too, the function may not be running. Then run `todoke check`.",
        long: "Its pauses have made it late. Check the rate limit of the service that it calls.",
      },
      typeMissed: {
        title: (name: string, type: string) => `${name} misses ${type} events`,
        skipped: "It skips them. ",
        filtered: "Its filter drops them. ",
        alias: (name: string) => `It wants ${name}, which is now only an alias. `,
        misspelled: (name: string) => `It wants ${name}, which no definition has. `,
        places: (hasFilter: boolean): string => (hasFilter ? "`types` and `on`" : "`on`"),
        add: (type: string, places: string) => `Add ${type} to ${places}, and deploy. `,
        correct: (places: string) => `Correct the spelling in ${places}, and deploy. `,
        replay: (type: string) =>
          `To send it the missed events, open Subscribers, press Send again, and choose ${type}.`,
      },
      typeIgnored: (type: string) => `Events of type ${type} are no longer recorded`,
      deleted: (count: string) =>
        `A wildcard has ignored ${of(count, "event")}. Ignored events are deleted. `,
      sendAgain: "If you need these events, have the sender deliver them again.",
      waits: (count: string, at: string, when: string) =>
        `${of(count, "event waits", "events wait")}. First deadline: ${at} (${when}). `,
      waitEnds: (count: string, type: string, subscriber: string) =>
        `${of(count, `${type} event has`, `${type} events have`)} used over half of the waiting time${subscriber && ` in ${subscriber}`}`,
      othersContinue: "SQS retries these events, and other events continue. ",
      fifo: {
        othersContinue: "SQS retries these events. Only other message groups continue. ",
        heldGroups: (count: string) =>
          `${of(count, "message group is", "message groups are")} held back. `,
        heldMessages: (count: string) =>
          `Up to ${of(count, "later message waits", "later messages wait")}. `,
        onlyDelivered: (listed: string, total: string) =>
          `Retrying lists ${listed} of the ${total} in the queue: SQS has not delivered the others yet. `,
        groupsWait: " Their message groups wait too.",
        hotRow: " Or use one message group for each row.",
        behind: " A message group is processed one batch at a time.",
      },
      consumerSlow: (time: string) => `Some events have waited ${time} for the consumer`,
      slow: (name: string, time: string) => `Some notifications have waited ${time} for ${name}`,
      consumerStalled: "The consumer is stalled",
      consumerBehind: (time: string) => `The consumer is behind by ${time}`,
      grows: (name: string) => `${name} is behind, and its queue grows`,
      shrinks: (name: string) => `${name} is behind, and is catching up`,
      rates: (arriving: string, finished: string) =>
        `${arriving} new and ${finished} done a minute. `,
      conflicts: (count: string) =>
        `${of(count, "event is", "events are")} retried after a conflict on a row. `,
      retried: (count: string) =>
        `${of(count, "event has", "events have")} failed and will be retried. `,
      recurs: (name: string) => `${name} fails again and again`,
      failedMinutes: (count: string) => `Writes failed in ${count} of the last ten minutes. `,
      holdsGroup: (event: string, group: string) =>
        `Event ${event} holds back the message group ${group}. `,
      noDatabase: "The consumer cannot check events that were sent with tx",
      commitUnknown: "Events wait because their producer has another database or schema",
      notCommitted: (type: string) => `Events of type ${type} wait for the producer's commit`,
      stalled: (name: string) => `${name} is stalled`,
      behind: (name: string, time: string) => `${name} is behind by ${time}`,
      nothingFinished: (since: string) => `Nothing was finished since ${since}. `,
      oldestFrom: (at: string) => `The oldest is from ${at}. `,
      notRetried: (count: string) => `Unsent events (${count}) are not retried. `,
      failed: (count: string, type: string) => `${of(count, `${type} event`)} failed`,
      messagesFailed: (count: string) => `${of(count, "message")} failed`,
      crashed: (count: string, type: string) =>
        `${of(count, type ? `${type} event` : "message")} crashed the consumer`,
      lastFailed: (name: string, at: string) => `${name} failed at the latest attempt, at ${at}`,
      queued: (count: string) => `${of(count, "message waits", "messages wait")} in the queue. `,
      pending: (count: string) => `${of(count, "notification waits", "notifications wait")}. `,
      subscriberWaiting: (count: string) =>
        `${of(count, "notification waits", "notifications wait")} in its queue. `,
      notSent: (since: string) => `Some notifications have been pending since ${since}`,
      sentAfterwards: " The sweeper catches up afterwards.",
      sentLater: "The sweeper catches up when SNS accepts notifications.",
      sentAfterResume:
        "Publishing continues when SNS accepts notifications and the sweeper is resumed.",
      recovered: "Events can be recorded again",
      devStopped: "sst dev is not running",
      loadOf: (type: string) => `load() of ${type}`,
      transactionOf: (type: string) => `transaction() of ${type}`,
      notYet: (type: string, subscriber: string) =>
        `Events of type ${type} wait${subscriber && ` in ${subscriber}`} for something that has not arrived`,
      since: (at: string) => `Since ${at}`,
      catchingUp: (count: string, time: string) =>
        `Catching up: ${of(count, "notification")} left, about ${time}`,
      consumerPaused: (by: string, at: string) => `${by} paused the consumer at ${at}`,
      pausedElsewhere: "Its event source mapping was disabled outside this dashboard.",
      changing: "Lambda can take about a minute to apply the change.",
      changeRefused:
        "Lambda refused the change, so it is not in effect. It is retried every minute.",
      sweeperLate: (since: string) => `The sweeper has not run since ${since}`,
      sweeperNever: "The sweeper has never run",
      sweeperFailing: "The sweeper fails",
      sweeperPaused: (by: string, at: string) => `${by} paused the sweeper at ${at}`,
      reason: (reason: string) => `Reason: ${reason}`,
      resumes: (when: string) => `Resumes ${when}`,
      stopped: (count: string) => `Publishing has stopped for ${of(count, "event")}`,
      failing: (name: string, since: string) => `${name} has been failing since ${since}`,
      latest: (when: string) => `Latest: ${when}`,
      lastDeploy: (at: string) => `Last deploy: ${at}`,
      afterDeploy: (at: string) => `Began after the deploy of ${at}`,
      count: {
        dead_letter: (count: string) => of(count, "dead letter"),
        undelivered: (count: string) => of(count, "undelivered notification"),
      },
      errorHint: (name = "The code") =>
        `${name} has failed. Operators find the error's message in the dashboard.`,
      job: {
        dead_letter: (by: string, at: string) =>
          `A redrive is running for some or all of them. ${by} started it at ${at}. `,
        undelivered: (by: string, at: string) =>
          `A job is sending some or all of them again. ${by} started it at ${at}. `,
        wait: "Wait for its results.",
        stillFails: "There are new failures since then, so check its results.",
      },
      otherCauses: "These are in addition to the groups above.",
      notReadYet: {
        dead_letter: "The details appear after the sweeper's next run.",
        undelivered: "The subscriber and the reason appear after the sweeper's next run.",
      },
      undelivered: (count: string, subscriber: string, type: string) =>
        `${subscriber} has not handled ${of(count, type ? `${type} notification` : "notification")}`,
      noSubscriber: "A subscriber",
    },
    ttl: {
      kept: "Sent events are kept",
      days: (days: string) => of(days, "day"),
      unsent: "Unsent ones never expire.",
      expiring: "Expire within 24 hours",
      receipts: "Duplicates are still skipped.",
    },
    charts: {
      range: "Time range",
      ranges: { five: "5 minutes", quarter: "15 minutes", hour: "1 hour", day: "24 hours" },
      flow: "Recorded and sent",
      per: { minute: "per minute", hour: "per hour" },
      sent_consumer: "Sent by consumer",
      sent_redelivery: "Sent by redelivery",
      sent_sweeper: "Sent by sweeper",
      sent_operator: "Sent by operator",
      delay: "Time to send",
      delayIs: "from recorded to sent",
      p50_ms: "Median",
      p95_ms: "95th percentile",
    },
  },
};
