import { of } from "./plural.ts";

export const actions = { "subscriber.replay": "Replayed to one subscriber" };

export const words = {
  replay: {
    open: "Replay events",
    title: (subscriber: string) => `Replay events to ${subscriber}`,
    body: (subscriber: string) =>
      `Only ${subscriber} gets these notifications. Events that it has handled are skipped.`,
    kept: (days: string) =>
      `Events expire ${of(days, "day")} after they were sent, unless they are kept forever. Expired events cannot be replayed.`,
    oldest: (time: string) => `The oldest stored event is from ${time}.`,
    types: "Event types",
    counting: "Counting…",
    toSend: (events: string) => `${of(events, "event")} will be sent.`,
    toSkip: (events: string, cause: string) => `${events} will be skipped (${cause}).`,
    hadNoHandler: (subscriber: string, type: string) =>
      `${subscriber} had no handler for ${type} when it last ran. It skips these events unless you have deployed one.`,
    nothing: "There is nothing to send.",
    submit: (events: string) => `Replay ${events}`,
    to: (subscriber: string) => `To ${subscriber}`,
    skipped: "skipped",
    causes: {
      handled: "already handled",
      filtered: "not one of the subscriber's types",
      erased: "content erased",
      no_notification: "no notification",
      pending: "not published yet",
      no_handler: "but skipped: the subscriber has no handler for this type",
      handler_unknown:
        "result unknown: the subscriber had no handler for this type when it last ran",
      refused: "SQS refused it: check the queue's maximum message size",
    },
    instead: "To send events to only one subscriber, use Replay events on the Subscribers page.",
  },
};
