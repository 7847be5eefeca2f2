// Chooses which of the Todoke components in `sst.config.ts` the local system runs.
import { UsageError } from "@todoke/local/base/usage-error";
import type { Component, Declarations, OwnFunction } from "./declarations.ts";

export interface Choice {
  /** @default all */
  readonly names?: readonly string[] | undefined;
  /** A flag that is for one component. If the app has several, the user must name it. */
  readonly flagForOne?: string | undefined;
  /**
   * If this is set, a component also runs if it is linked by the consumer of a running one, or by a
   * subscriber that passes this test.
   */
  readonly followsLinksOf?: ((subscriber: string) => boolean) | undefined;
  /** The links to these components are not followed. */
  readonly leftOut?: readonly string[];
}

/**
 * Also sets `running` of the declarations.
 *
 * @throws UsageError
 */
export async function chooseComponents(
  { components, running, outputs }: Declarations,
  { names, flagForOne, followsLinksOf, leftOut = [] }: Choice,
): Promise<readonly [Component, ...Component[]]> {
  // A name that is used twice has a warning already.
  const unique = components.filter(
    (component) =>
      component === components.find(({ resource }) => resource.name === component.resource.name),
  );
  const knownNames = unique.map(({ resource }) => resource.name);
  const [first, ...others] = (names ?? knownNames).flatMap(
    (name) => unique[knownNames.indexOf(name)] ?? [],
  );
  if (first === undefined) {
    const advice =
      knownNames.length > 0 ? `Choose one of: ${knownNames.join(", ")}` : "Add one to run().";
    throw new UsageError(
      `sst.config.ts makes no new Todoke(${names ? `"${names[0]}"` : "…"}). ${advice}`,
    );
  }
  if (flagForOne !== undefined && others.length > 0) {
    throw new UsageError(
      `${flagForOne} needs one component, and sst.config.ts makes ${knownNames.join(" and ")}. Put its name before the flags: npx todoke start ${knownNames[0]} ${flagForOne} …`,
    );
  }
  running.push(first, ...others);
  if (followsLinksOf) {
    const usable = unique.filter(({ resource }) => !leftOut.includes(resource.name));
    // The loop also reaches the components that it adds.
    for (const { consumer, subscribers } of running) {
      const senders: OwnFunction[] = [
        consumer,
        ...[...subscribers].flatMap(([name, subscriber]) =>
          followsLinksOf(name) ? subscriber : [],
        ),
      ];
      for (const { resource } of senders) {
        const link = [await outputs.resolve(resource.args?.link)].flat();
        const linked = usable.filter((component) => link.includes(component.resource.instance));
        running.push(...linked.filter((component) => !running.includes(component)));
      }
    }
  }
  return [first, ...running.slice(1)];
}
