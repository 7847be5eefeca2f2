import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { BusinessWrite, EventType, RegistryOptions } from "@todoke/core/definition/event";
import type { ZodType } from "zod";
import { page } from "./manual.ts";

/** The TypeScript blocks of these pages of the docs, as one module. */
export const codeOf = (...pages: readonly string[]): string =>
  pages
    .map((name) => page(`${name}.md`))
    .flatMap((text) => [...text.matchAll(/^```ts\n(.*?)^```/gms)].map(([, block]) => block))
    .join("\n");

export type Consumer = RegistryOptions & { readonly events: readonly EventType[] };

/** What the code of docs/events.md and docs/changing-events.md exports. */
interface Recipes {
  /** All definitions. */
  readonly events: readonly EventType[];
  readonly options: Consumer;
  readonly [name: `${string}Options`]: Consumer;
  readonly invoiceSettled: EventType;
  readonly Invoice: { put(row: object): BusinessWrite };
  readonly time: ZodType<string>;
}

export async function loadRecipes(): Promise<Recipes> {
  // test-helper.test.ts runs and type-checks the code unchanged. Here it must not load links.
  const code = codeOf("events", "changing-events")
    .replaceAll('"todoke"', '"@todoke/core"')
    .replaceAll("Resource.Billing.name", '"Billing"');
  const folder = await mkdtemp(join(import.meta.dirname, ".page-"));
  try {
    await writeFile(join(folder, "page.ts"), code);
    const recipes = await import(join(folder, "page.ts"));
    return { ...recipes, events: Object.values<EventType>(recipes).filter((one) => "read" in one) };
  } finally {
    await rm(folder, { recursive: true });
  }
}
