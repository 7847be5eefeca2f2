// Applies Todoke's settings after the app's `$transform`, and notices if SST skips that.
import { describeSstMismatch } from "./insides.ts";

/** The arguments for which SST has not called `complete` yet. */
const incomplete = new Set<unknown>();

/**
 * Lets `complete` change the arguments of one component, after each `$transform` of the app. SST
 * applies those in place and in the order of their calls, so call this right before the constructor.
 */
export function afterGlobalTransforms<Args>(
  component: new (name: string, args: Args) => unknown,
  args: Args,
  complete: () => void,
): void {
  incomplete.add(args);
  $transform(component, (transformedArgs) => {
    if (transformedArgs !== args) return;
    incomplete.delete(args);
    complete();
  });
}

/**
 * Call this before the constructors of the components.
 *
 * @returns a function to call after them. It gives an error message if SST has skipped a `complete`
 */
export function watchGlobalTransforms(): () => string | undefined {
  // A `$transform` of the app may have thrown in an earlier component.
  incomplete.clear();
  const fault = describeSstMismatch(
    "Its $transform has not applied Todoke's settings. Without them, the deploy could replace a table, a queue or the topic, so it is refused.",
  );
  return () => (incomplete.size > 0 ? fault : undefined);
}
