// `new Todoke` and `subscribe` on this machine. They declare their functions as a deploy does, so that
// each transform applies in the same order.

import { asObject } from "@todoke/core/base/object";
import { inboxOf } from "@todoke/functions/variables";
import { UsageError } from "@todoke/local/base/usage-error";
import { isPlain, withTransform } from "../args/function-args.ts";
import {
  componentFault,
  componentWarnings,
  subscriberFault,
  subscriberWarnings,
} from "../args/mistakes.ts";
import type { Args, Declarations, LinkDefinition, OwnFunction, Resource } from "./declarations.ts";
import { Unknown } from "./outputs.ts";
import { standInWith } from "./stand-ins.ts";

/** @param kind the name in `sst.aws` */
type DeclareOwn = (kind: string, name: string, args: Args) => Resource;

const subscribeOf = new WeakMap<object, (name: string, args: Args) => object>();

/** For the prototype, because an app may extend the class. */
export const todokeMethods = {
  subscribe(name: string, args: Args): object | undefined {
    return subscribeOf.get(this)?.(name, args);
  },
};

/**
 * @returns its link, for the case that it does not run
 * @throws UsageError
 */
export function declareTodoke(
  resource: Resource,
  declarations: Declarations,
  declareOwn: DeclareOwn,
): LinkDefinition {
  const { name, instance, args = {} } = resource;
  const { components, outputs, warn, located } = declarations;

  function report(subject: string, warnings: readonly string[], fault: string | undefined) {
    const at = new Error();
    for (const warning of warnings) warn(`${subject}: ${warning}`, at);
    if (fault) throw new UsageError(located(`${subject}: ${fault}`, at));
  }

  function declareFunction(functionName: string, given: Args, transform?: unknown): OwnFunction {
    let changed = given;
    try {
      changed = withTransform<Args>(
        functionName,
        { logging: {}, ...given },
        {},
        transform,
        outputs.whenResolved,
      );
    } catch (error) {
      warn(`The transform of ${functionName} has failed, and is not applied here: ${error}`, error);
    }
    return { resource: declareOwn("Function", functionName, changed), given };
  }

  const isTaken = components.some((other) => other.resource.name === name);
  report(name, [...componentWarnings(args), ...(isTaken ? [TAKEN] : [])], componentFault(args));
  const transform: Args = isPlain(args.transform) ? args.transform : {};
  const given = typeof args.consumer === "string" ? { handler: args.consumer } : args.consumer;
  const component = {
    resource,
    consumer: declareFunction(
      `${name}Consumer`,
      { ...asObject(given), tables: args.tables },
      transform.consumer,
    ),
    sweeper: declareFunction(`${name}SweeperHandler`, { handler: "" }, transform.sweeper),
    subscribers: new Map<string, OwnFunction>(),
  };
  components.push(component);

  const part = (kind: string, suffix: string) => declareOwn(kind, name + suffix, {}).instance;
  Object.assign(instance, {
    queue: args.queue ?? part("Queue", "Queue"),
    deadLetterQueue: args.deadLetterQueue ?? part("Queue", "DeadLetterQueue"),
    topic: args.topic ?? part("SnsTopic", "Topic"),
    nodes: standInWith({
      undelivered: part("Queue", "Undelivered"),
      consumer: component.consumer.resource.instance,
    }),
  });
  subscribeOf.set(instance, (subscriber, subscriberArgs) => {
    const isRepeated = components.some(({ subscribers }) => subscribers.has(subscriber));
    const warnings = [...subscriberWarnings(subscriberArgs), ...(isRepeated ? [TAKEN] : [])];
    report(subscriber, warnings, subscriberFault(subscriberArgs));
    const declared = declareFunction(subscriber, subscriberArgs);
    component.subscribers.set(subscriber, declared);
    // Only for its type: the local system creates each subscriber's inbox itself.
    declareOwn("Dynamo", inboxOf(subscriber), {});
    return declared.resource.instance;
  });
  const placeholder = { queue: `http://127.0.0.1:1/${name}-does-not-run` };
  return { properties: new Unknown({ placeholder }) };
}

const TAKEN =
  "this name is used twice, so only one of the two runs here. A deploy fails until you rename the one that you have just added";
