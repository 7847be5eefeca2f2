import { standInWith } from "./stand-ins.ts";

/**
 * The Lambda runtime that a deploy would give a function.
 *
 * @param given its argument `runtime`
 * @param transforms the app's objects and functions that change its arguments, in order
 * @returns undefined for SST's default, and "unknown" if only a deploy can tell
 */
export function runtimeOf(
  name: string,
  given: unknown,
  transforms: readonly unknown[],
): string | undefined {
  const args: { runtime?: unknown } = standInWith({ runtime: given });
  try {
    for (const transform of transforms) {
      if (typeof transform === "function") transform(args, standInWith({}), name);
      else Object.assign(args, transform);
    }
  } catch {
    // A transform may need arguments that are only stand-ins here.
    return "unknown";
  }
  const { runtime } = args;
  return runtime === undefined || typeof runtime === "string" ? runtime : "unknown";
}
