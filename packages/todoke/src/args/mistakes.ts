// Mistakes in the arguments of the component. A deploy and the local system report them in the same
// words. sst/checks.ts makes the compiler compare each list of names with its type.

import { asObject } from "@todoke/core/base/object";
import {
  findMisspelledNames,
  findNearestName,
  findUnknownNames,
  isTypingError,
  withNearestNames,
} from "@todoke/core/base/unknown-names";
import { findQuickRetriesFault } from "@todoke/core/subscriber/delivery";
import { isPlain } from "./function-args.ts";

const toNameSet = <const Name extends string>(...names: Name[]) =>
  // The cast is true, because the object has exactly these keys.
  Object.fromEntries(names.map((name) => [name, true])) as Record<Name, true>;

/** The arguments of a function that reads a queue: the consumer or a subscriber. */
const reader = toNameSet(
  ...(["handler", "bundle", "runtime", "name", "description", "dev", "live", "retries"] as const),
  ...(["memory", "storage", "environment", "permissions", "policies", "link", "role"] as const),
  ...(["streaming", "injections", "logging", "architecture", "nodejs", "python", "hook"] as const),
  ...(["copyFiles", "concurrency", "versioning", "layers", "volume", "tags", "vpc"] as const),
  ...(["durable", "transform", "_skipMetadata", "_skipHint"] as const),
);
const readerTransform = toNameSet("function", "role", "logGroup", "eventInvokeConfig");

export const knownNames = {
  component: toNameSet(
    ...(["consumer", "tables", "retentionDays", "fifo", "maximumConcurrency"] as const),
    ...(["queue", "deadLetterQueue", "topic", "inbox", "quickRetries"] as const),
    ...(["dashboard", "onCall", "alerts", "transform", "remove"] as const),
  ),
  dashboard: toNameSet("router", "jwt", "readOnly", "page"),
  router: toNameSet("instance", "domain"),
  jwt: toNameSet("jwksUrl", "issuer", "audience", "algorithms", "roleClaim", "roles"),
  alerts: toNameSet("slack", "topic", "language", "timeZone"),
  transform: toNameSet(
    ...(["queue", "deadLetterQueue", "undelivered", "topic", "inbox", "ops"] as const),
    ...(["deadLetters", "consumer", "sweeper", "api"] as const),
  ),
  function: { ...reader, ...toNameSet("timeout", "url") },
  reader,
  readerTransform,
  nodejs: toNameSet(
    ...(["plugins", "loader", "install", "banner", "esbuild"] as const),
    ...(["minify", "format", "sourcemap", "splitting"] as const),
  ),
  subscriber: {
    ...reader,
    ...toNameSet("types", "tables", "timeout", "maxAttempts", "quickRetries"),
    ...toNameSet("maximumConcurrency", "inbox"),
  },
  subscriberTransform: { ...readerTransform, ...toNameSet("queue", "inbox") },
};

/** One object in the arguments. */
interface ArgumentObject {
  readonly known: object;
  /** Todoke passes the object on to SST, whose later versions can have more arguments. */
  readonly goesToSst: boolean;
}

/** Each object in the arguments, by its path. */
type Shape = Readonly<Record<string, ArgumentObject>>;

const ofTodoke = (known: object): ArgumentObject => ({ known, goesToSst: false });
const ofSst = (known: object): ArgumentObject => ({ known, goesToSst: true });

const buildFunctionShape = (path: string, known: object): Shape => ({
  [path]: ofSst(known),
  [`${path}.nodejs`]: ofSst(knownNames.nodejs),
  [`${path}.transform`]: ofSst(knownNames.readerTransform),
});

const COMPONENT: Shape = {
  "": ofTodoke(knownNames.component),
  ...buildFunctionShape("consumer", knownNames.reader),
  dashboard: ofTodoke(knownNames.dashboard),
  "dashboard.router": ofSst(knownNames.router),
  "dashboard.jwt": ofTodoke(knownNames.jwt),
  alerts: ofTodoke(knownNames.alerts),
  transform: ofTodoke(knownNames.transform),
  ...buildFunctionShape("transform.consumer", knownNames.function),
  ...buildFunctionShape("transform.sweeper", knownNames.function),
  ...buildFunctionShape("transform.api", knownNames.function),
};

const SUBSCRIBER: Shape = {
  "": ofSst(knownNames.subscriber),
  nodejs: ofSst(knownNames.nodejs),
  transform: ofSst(knownNames.subscriberTransform),
};

/** The object in which a valid argument belongs, if the app has put it into the wrong one. */
function findRightPlace(path: string, name: string): string | undefined {
  if (name === "timeout")
    return path === "" || path === "consumer" ? "transform.consumer" : undefined;
  if (path === "" && Object.hasOwn(knownNames.reader, name)) return "consumer: { handler, … }";
  if (path === "consumer" && Object.hasOwn(knownNames.component, name)) return "new Todoke itself";
  return undefined;
}

interface UnknownArgument {
  /** Its path, with the name or the place that was probably meant. */
  readonly description: string;
  readonly isRefused: boolean;
}

function listUnknownArguments(args: unknown, shape: Shape): UnknownArgument[] {
  return Object.entries(shape).flatMap(([path, { known, goesToSst }]) => {
    const steps = path.split(".").filter(Boolean);
    const nested = steps.reduce(
      (parent, step) => (isPlain(parent) ? parent[step] : undefined),
      args,
    );
    if (!isPlain(nested)) return [];
    const refused = findMisspelledNames(nested, known).filter(
      (name) => !goesToSst || isTypingError(name, Object.keys(known)),
    );
    return findUnknownNames(nested, known).map((name) => {
      const place = shape === COMPONENT ? findRightPlace(path, name) : undefined;
      const prefix = steps.map((step) => `${step}.`).join("");
      const description =
        place === undefined
          ? `${prefix}${withNearestNames([name], known)}`
          : `${prefix}${name} (it belongs in ${place})`;
      return { description, isRefused: refused.includes(name) };
    });
  });
}

/** Names all refused arguments at once, so that the app needs only one more attempt. */
function findUnknownArgumentFault(args: unknown, shape: Shape): string | undefined {
  const refused = listUnknownArguments(args, shape).filter(({ isRefused }) => isRefused);
  if (refused.length === 0) return undefined;
  const list = refused.map(({ description }) => description).join(", ");
  return refused.length === 1
    ? `unknown argument ${list}. It would have no effect, so correct it or remove it.`
    : `unknown arguments ${list}. They would have no effect, so correct them or remove them.`;
}

const listWarnings = (args: unknown, shape: Shape): string[] =>
  listUnknownArguments(args, shape)
    .filter(({ isRefused }) => !isRefused)
    .map(({ description }) => `unknown argument ${description}`);

export const listComponentWarnings = (args: unknown): string[] => listWarnings(args, COMPONENT);
export const listSubscriberWarnings = (args: unknown): string[] => listWarnings(args, SUBSCRIBER);

/**
 * For the arguments of the app's own function. A later SST may have more arguments, so only near
 * misses count.
 */
export const listFunctionWarnings = (args: unknown): string[] =>
  findUnknownNames(args, knownNames.function)
    .filter((name) => findNearestName(name, Object.keys(knownNames.function)) !== undefined)
    .map((name) => `unknown argument ${withNearestNames([name], knownNames.function)}`);

const findTablesFault = (tables: unknown): string | undefined =>
  tables === undefined || Array.isArray(tables)
    ? undefined
    : "tables must be a list, such as tables: [billing].";

const findRemoveFault = (remove: unknown): string | undefined =>
  remove === undefined ||
  (Array.isArray(remove) && remove.every((name) => typeof name === "string"))
    ? undefined
    : "remove must be a list of names. Copy it from the error of the refused deploy.";

export const formatNotATable = (index: number): string =>
  `tables[${index}] is not a table. Pass the result of new sst.aws.Dynamo(…).`;

/** @returns what makes `new Todoke` impossible, if anything */
export function findComponentFault(args: unknown): string | undefined {
  const unknownFault = findUnknownArgumentFault(args, COMPONENT);
  if (unknownFault) return unknownFault;
  const { consumer, tables, retentionDays, quickRetries, remove } = asObject(args);
  if (typeof consumer !== "string" && asObject(consumer).handler === undefined) {
    return 'consumer needs the path of a handler, such as consumer: "src/consumer.handler".';
  }
  if (
    retentionDays !== undefined &&
    !(Number.isInteger(retentionDays) && Number(retentionDays) >= 1)
  )
    return `retentionDays is ${retentionDays}. Use a whole number of days, at least 1.`;
  return findTablesFault(tables) ?? findQuickRetriesFault(quickRetries) ?? findRemoveFault(remove);
}

/** @returns what makes `subscribe` impossible, if anything */
export function findSubscriberFault(args: unknown): string | undefined {
  const unknownFault = findUnknownArgumentFault(args, SUBSCRIBER);
  if (unknownFault) return unknownFault;
  const { handler, tables } = asObject(args);
  if (handler !== undefined) return findTablesFault(tables);
  const path = JSON.stringify(typeof args === "string" ? args : "src/mail.handler");
  return `the second argument of subscribe must be an object with a handler: { handler: ${path} }.`;
}

export const formatHiddenLinkWarning = (functionName: string, link: string): string =>
  `${functionName} does not get the link ${link} from your transform, because Todoke uses that name itself. Rename the resource.`;

export const TRANSFORM_OF_COMPONENT =
  "$transform(Todoke, …) cannot change the component's arguments, so what it sets is not applied. Pass that to new Todoke";

/** @param location the file and line, if they are known */
export const withLocation = (text: string, location: string | undefined): string =>
  location === undefined ? text : `${text} (at ${location})`;
