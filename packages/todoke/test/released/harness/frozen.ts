// The files that a release has left in its folder `frozen`.
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

// biome-ignore lint/suspicious/noExplicitAny: today's types must not decide what a release expects.
export type Json = any;
export type Fields = Record<string, Json>;

/** @param release such as `0.3` */
export const frozenPath = (release: string, name: string): string =>
  join(import.meta.dirname, "..", release, "frozen", name);

/** Only its API is frozen. The tests of older data call that API too. */
export const lastRelease: string =
  globSync("*/frozen/openapi.json", { cwd: join(import.meta.dirname, "..") })
    .map((file) => dirname(dirname(file)))
    .toSorted(new Intl.Collator("en", { numeric: true }).compare)
    .at(-1) ?? "";

export const frozenText = (release: string, name: string): string =>
  readFileSync(frozenPath(release, name), "utf8");

export const frozenJson = (release: string, name: string): Json =>
  JSON.parse(frozenText(release, name));
