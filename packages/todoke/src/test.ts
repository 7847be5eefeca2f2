// `todoke/test`: helpers to test an app's events, subscribers and webhooks without AWS.
// Import it before the event definitions. They read SST's `Resource` while they load, and this file
// gives `Resource` a stand-in for each link that is missing. It also gives the process Lambda's time
// zone, and keeps it away from real AWS accounts.
import { unsetSecretAdvice } from "@todoke/core/webhooks/unset-secrets";
import { Resource } from "sst";
import { findTestSecret, secretVariable } from "./configuration/secrets.ts";
import { leaveAwsAccount } from "./try/test-account.ts";
import { setTimeZone } from "./try/time-zone.ts";

export type { AllowUndefined, InCall, OrInCall } from "@todoke/core/base/in-call";
export type { Send } from "@todoke/core/sending/send";
export type { AppClient } from "./try/app-clients.ts";
export type { AppEvent } from "./try/app-consumer.ts";
export {
  type SignedRequestOptions,
  signedRequest,
  type TokenRequestOptions,
} from "./try/signed-request.ts";
export type { TableInput } from "./try/test-tables.ts";
export type { TriedTimer } from "./try/test-timers.ts";
export {
  type AcceptedEvent,
  EventRefused,
  type TriedEvent,
  type TriedNotification,
  type TriedRefusal,
} from "./try/tried-event.ts";
export { type AppOptions, type RunningApp, tryApp } from "./try/try-app.ts";
export {
  type ConsumerTrial,
  type EventTrial,
  type TestMessage,
  type TryEventOptions,
  type TryOptions,
  tryConsumer,
  tryEvent,
  type WithTimers,
} from "./try/try-event.ts";
export {
  type SentEvent,
  type SubscriberTrial,
  type TestNotification,
  type TrySubscriberOptions,
  trySubscriber,
} from "./try/try-subscriber.ts";

setTimeZone();
leaveAwsAccount();

const isLinkName = (name: string | symbol): name is string =>
  typeof name === "string" && !(name in {}) && name !== "then" && name !== "toJSON";

const STAGE = "test";

function standInForSecret(name: string): string {
  unsetSecretAdvice.set(
    name,
    `has no value in this test. Put ${secretVariable(name)}=… into .env.test`,
  );
  return name;
}

const createStandInLink = (name: string) => ({
  name,
  // A getter, so that only a secret reads .env.test.
  get value() {
    return findTestSecret(name) ?? standInForSecret(name);
  },
  stage: STAGE,
  url: `https://${name.toLowerCase()}.invalid`,
  arn: `arn:aws:test:::${name}`,
});

// `Resource` looks a link up in its prototype before it throws. Real links are own properties and win.
Object.setPrototypeOf(
  Resource,
  new Proxy(
    {},
    {
      has: (target, name) => isLinkName(name) || name in target,
      get: (target, name) =>
        isLinkName(name) ? createStandInLink(name) : Reflect.get(target, name),
    },
  ),
);
