import { existsSync } from "node:fs";
import { resolve } from "node:path";

/**
 * Finds a function as SST does: `src/orders.handler` is `handler` in `src/orders.ts`.
 *
 * @param root the folder of `sst.config.ts`
 * @returns the file and the name of the export, or an error message
 */
export function findHandler(
  root: string,
  handler: string,
): { readonly module: string; readonly export: string } | string {
  const [, path = "", name = ""] = /^(.+)\.([^./]+)$/.exec(handler) ?? [];
  const endings = ["ts", "tsx", "mts", "cts", "js", "jsx", "mjs", "cjs"];
  const module = endings.map((end) => resolve(root, `${path}.${end}`)).find(existsSync);
  if (path && module) return { module, export: name };
  return `there is no function "${handler}". Write a path from the folder of sst.config.ts and the name of the export: "src/orders.handler" is \`handler\` in src/orders.ts.`;
}

/**
 * For the consumer and the subscribers. A deploy refuses this fault before it runs any transform.
 * With `bundle`, a later step of the deploy may still build the file.
 */
export function findHandlerFault(
  root: string,
  { handler, bundle }: { readonly handler?: unknown; readonly bundle?: unknown },
): string | undefined {
  if (typeof handler !== "string" || bundle) return undefined;
  const found = findHandler(root, handler);
  return typeof found === "string" ? found : undefined;
}
