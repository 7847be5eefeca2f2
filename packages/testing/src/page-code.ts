// Joins the code blocks of the manual's pages into one module, so that tests can run the recipes.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { BusinessWrite, EventType, RegistryOptions } from "@todoke/core/definition/event";
import type { ZodType } from "zod";
import { block, readDocsPage } from "./manual.ts";

/** The TypeScript blocks of a page that continue an earlier file: all but whole files and configurations. */
export const readContinuations = (name: string): string =>
  [...readDocsPage(name).matchAll(/^```ts\n(?!\/\/ \S+\.ts\n|new Todoke|const role)(.*?)^```/gms)]
    .map(([, code]) => code)
    .join("\n");

const EVENT_PAGES = [
  "events.md",
  "recipes/check-a-row.md",
  "recipes/without-electrodb.md",
  "recipes/identity.md",
  "recipes/large-numbers.md",
  "recipes/ids.md",
  "recipes/s3.md",
  "recipes/schedules.md",
  "messages.md",
  "recipes/sns.md",
  "recipes/other-formats.md",
  "changing-events.md",
];

/** `src/events.ts` of "Getting started", with all recipes that continue it. */
export const buildEventsFile = (): string =>
  [block("getting-started.md", "// src/events.ts"), ...EVENT_PAGES.map(readContinuations)].join(
    "\n",
  );

export type Consumer = RegistryOptions & { readonly events: readonly EventType[] };

/** What {@link buildEventsFile} exports. */
interface Recipes {
  /** All definitions. */
  readonly events: readonly EventType[];
  readonly options: Consumer;
  readonly [name: `${string}Options`]: Consumer;
  readonly invoiceSettled: EventType;
  readonly Invoice: { put(row: object): BusinessWrite };
  readonly time: ZodType<string>;
}

/**
 * Imports code that continues `src/events.ts` of "Getting started".
 *
 * @returns its exports, and all of its definitions in `events`
 */
export async function importEventsFile<Exports extends Pick<Recipes, "events">>(
  file: string,
): Promise<Exports> {
  // test-helper.test.ts runs and type-checks the code unchanged. Here it must not load links.
  const code = file
    .replaceAll('"todoke"', '"@todoke/core"')
    .replaceAll("Resource.Billing.name", '"Billing"');
  const folder = await mkdtemp(join(import.meta.dirname, ".page-"));
  try {
    await writeFile(join(folder, "page.ts"), code);
    const recipes = await import(pathToFileURL(join(folder, "page.ts")).href);
    return {
      ...recipes,
      events: Object.values<EventType>(recipes).filter((exported) => "read" in exported),
    };
  } finally {
    await rm(folder, { recursive: true });
  }
}

export const loadRecipes = (): Promise<Recipes> => importEventsFile(buildEventsFile());
