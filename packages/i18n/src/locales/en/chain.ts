import { of } from "./plural.ts";

export const words = {
  chain: {
    title: "Chain of events",
    unknown: "Not recorded here",
    requested: "This event",
    sentBy: (subscriber: string) => `from ${subscriber}`,
    sentTo: (component: string) => `To ${component}`,
    sentToWhy: (component: string) =>
      `It went to the component ${component}, whose dashboard shows its state.`,
    unknownWhy: "It is still in the queue, was ignored, or belongs to another component.",
    unfinished: (subscriber: string) => `${subscriber} has not finished its notification.`,
    unlisted: (count: string) => `Not listed: ${of(count, "more event")} that it has caused.`,
    refusedCopy: "A copy of it is a dead letter",
    subscribersUnknown: "SNS or SQS does not answer, so the events that follow are not shown.",
  },
};
