// The members of the real `Todoke` class that do nothing locally.
import type { Declarations } from "./declarations.ts";
import { anything } from "./stand-ins.ts";

/** `same-as-deploy.test.ts` compares these names with the real class. */
const MEMBERS = new Set([
  ...["url", "alarmTopic"],
  // An app's subclass can read the private ones too.
  ...["component", "quickRetries", "fifo", "suppliedTopic", "preflight", "partOptions", "alarms"],
  "lossCheck",
  ...["undeliveredPolicy", "subscriptions", "subscriberStorage"],
  // Of Pulumi's `ComponentResource`. Its internal names begin with two underscores.
  ...["urn", "getProvider", "getData", "registerOutputs"],
  ...["initialize", "initializeAndRegisterOutputs"],
  // A stand-in needs this one to mark a JSON text as unknown.
  "toJSON",
]);

const isMember = (key: string): boolean =>
  MEMBERS.has(key) || key.startsWith("__") || key in Object.prototype;

/**
 * @returns the end of a component's prototype chain. Each of these members is a stand-in. Any other
 * is undefined, as in a deploy, so that a misspelled `subscribe` throws.
 */
export const createOtherMembers = ({ missingMembers, replacedMembers }: Declarations): object =>
  new Proxy(anything, {
    get(target, key, receiver) {
      if (typeof key === "symbol" || isMember(key) || replacedMembers.has(key))
        return Reflect.get(target, key, receiver);
      missingMembers.push({ name: key, at: new Error() });
      return undefined;
    },
  });
