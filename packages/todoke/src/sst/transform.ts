import { inOrder as applyInOrder } from "../args/function-args.ts";

/**
 * Changes the arguments of a resource, as in SST's own components: an object replaces arguments,
 * and a function changes them in place.
 *
 * @see https://sst.dev/docs/components#transform
 */
export type Transform<Args> =
  Partial<Args> | ((args: Args, opts: $util.CustomResourceOptions, name: string) => void);

/** One transform that applies several in order. */
export const inOrder = <Args extends object>(
  ...transforms: readonly (Transform<Args> | undefined)[]
): ((args: Args, opts: $util.CustomResourceOptions, name: string) => undefined) =>
  applyInOrder(...transforms);

/**
 * Lets `complete` change the arguments of one component, after each `$transform` of the app. SST
 * applies those in place and in the order of their calls, so call this right before the constructor.
 */
export function afterGlobalTransforms<Args>(
  component: new (name: string, args: Args) => unknown,
  args: Args,
  complete: () => void,
): void {
  $transform(component, (given) => {
    if (given === args) complete();
  });
}
