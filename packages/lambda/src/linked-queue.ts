// Finds the Todoke components among a function's SST links, so that `send` and `webhook` know their
// event queue.
import { SendRefused } from "@todoke/core/sending/outgoing-event";

/**
 * The `type` of the component's link. Inside another component, SST puts the parent's type before
 * it.
 */
export const COMPONENT_TYPE = "todoke.index.Todoke";

const listLinkedComponents = (links: object) =>
  Object.entries(links).filter(([, link]) => String(link?.type).endsWith(COMPONENT_TYPE));

interface ComponentLink {
  readonly queue?: string;
  readonly inbox?: string;
  /** Only the local system has it: the URL that takes metric lines. */
  readonly localMetrics?: string;
}

/** @returns the component that {@link requireLinkedQueueUrl} chooses, if it finds one */
export function findLinkedComponent(
  links: object,
  to: string | undefined,
): ComponentLink | undefined {
  const [chosen, other] = listLinkedComponents(links).filter(
    ([name]) => to === undefined || name === to,
  );
  return other ? undefined : chosen?.[1];
}

/** @returns the name of the linked component that has this event queue */
export const findComponentOfQueue = (links: object, queueUrl: string): string | undefined =>
  listLinkedComponents(links).find(([, link]) => link.queue === queueUrl)?.[0];

/** A consumer is a part of its component, so it cannot link it. */
const IN_DEFINITION =
  "A definition cannot send to its own component: use notify, and send from a subscriber.";

const IN_TEST =
  "A test has no links. To test a route, call it inside tryApp. Or run npx todoke start, and run the test with npx todoke exec -- COMMAND";

/**
 * Finds the event queue of a linked component.
 *
 * @param links SST's `Resource`
 * @param to the component's name. Without it, exactly one must be linked.
 * @throws SendRefused
 */
export function requireLinkedQueueUrl(links: object, to: string | undefined): string {
  const components = listLinkedComponents(links);
  const [chosen, other] = components.filter(([name]) => to === undefined || name === to);
  if (chosen && !other) return chosen[1].queue;
  const names = components.map(([name]) => name).join(", ");
  if (chosen) {
    throw new SendRefused(`Several components are linked: ${names}. Name one in the option to`);
  }
  throw new SendRefused(
    to === undefined
      ? `No Todoke component is linked to this function. ${IN_DEFINITION} In a subscriber, use the send of the handler's second argument. In any other function, add the component to its link. ${IN_TEST}`
      : `The component ${to} is not linked to this function. ${IN_DEFINITION} Otherwise, add the component to the function's link. Linked components: ${names || "none"}. ${IN_TEST}`,
  );
}
