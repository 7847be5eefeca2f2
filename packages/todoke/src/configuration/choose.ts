// Which of the app's components run.
import { UsageError } from "@todoke/local/base/usage-error";
import type { Component, Declarations, OwnFunction } from "./declarations.ts";

export interface Choice {
  /** @default all */
  readonly names?: readonly string[] | undefined;
  /** A flag that is for one component. If the app has several, the user must name it. */
  readonly flagForOne?: string | undefined;
  /**
   * With it, a component also runs if it is linked by the consumer of a running one, or by a subscriber
   * that passes this test.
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
  const all = components.filter(
    (one) => one === components.find(({ resource }) => resource.name === one.resource.name),
  );
  const known = all.map(({ resource }) => resource.name);
  const [first, ...others] = (names ?? known).flatMap((name) => all[known.indexOf(name)] ?? []);
  if (first === undefined) {
    const advice = known.length > 0 ? `Choose one of: ${known.join(", ")}` : "Add one to run().";
    throw new UsageError(
      `sst.config.ts makes no new Todoke(${names ? `"${names[0]}"` : "…"}). ${advice}`,
    );
  }
  if (flagForOne !== undefined && others.length > 0) {
    throw new UsageError(
      `${flagForOne} needs one component, and sst.config.ts makes ${known.join(" and ")}. Put its name before the flags: npx todoke start ${known[0]} ${flagForOne} …`,
    );
  }
  running.push(first, ...others);
  if (followsLinksOf) {
    const usable = all.filter(({ resource }) => !leftOut.includes(resource.name));
    // The loop also reaches the components that it adds.
    for (const { consumer, subscribers } of running) {
      const senders: OwnFunction[] = [
        consumer,
        ...[...subscribers].flatMap(([name, one]) => (followsLinksOf(name) ? one : [])),
      ];
      for (const { resource } of senders) {
        const link = [await outputs.resolve(resource.args?.link)].flat();
        const linked = usable.filter((one) => link.includes(one.resource.instance));
        running.push(...linked.filter((one) => !running.includes(one)));
      }
    }
  }
  return [first, ...running.slice(1)];
}
