// Holds back a component's resources until its settings are checked. Throwing an error is not
// enough: Pulumi still creates what the app has already declared, and the checks of `subscribe`
// come after `new Todoke`.
import { throwIfFault } from "./checks.ts";

type Opts = $util.ComponentResourceOptions;

export interface Preflight {
  /**
   * Fails the deploy if `fault` resolves to a text, which is the error's message.
   *
   * @param fault must not depend on a part of the component, because each part waits for it
   */
  refuse(fault: $util.Input<string | undefined>): void;
  /** @returns the options of a resource that waits for the checks, with all its children */
  hold(opts: Opts): Opts;
}

export function createPreflight(): Preflight {
  const checks: $util.Output<void>[] = [];
  // Resolves after the app's synchronous code has run, and has added its checks to the list.
  const declared = new Promise<typeof checks>((resolve) => setImmediate(resolve, checks));
  // An empty list of dependencies that resolves when those checks have passed.
  const passed = $output(declared).apply((): $util.Resource[] => []);
  return {
    refuse: (fault) => void checks.push($output(fault).apply(throwIfFault)),
    hold: (opts) => ({
      ...opts,
      dependsOn: $util.mergeOptions({ dependsOn: opts.dependsOn }, { dependsOn: passed }).dependsOn,
    }),
  };
}
