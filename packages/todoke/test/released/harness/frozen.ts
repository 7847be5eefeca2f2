// The files that a release has left in its folder `frozen`.
import { readFileSync } from "node:fs";
import { join } from "node:path";

// biome-ignore lint/suspicious/noExplicitAny: today's types must not decide what a release expects.
export type Json = any;
export type Fields = Record<string, Json>;

/** @param release such as `0.3` */
export const frozenPath = (release: string, name: string): string =>
  join(import.meta.dirname, "..", release, "frozen", name);

export const frozenText = (release: string, name: string): string =>
  readFileSync(frozenPath(release, name), "utf8");

export const frozenJson = (release: string, name: string): Json =>
  JSON.parse(frozenText(release, name));

export const warningCodesOf = (release: string): string[] =>
  frozenText(release, "warning-codes.txt").trim().split("\n");
