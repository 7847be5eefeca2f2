// The overviews are drawn from their schema, so a new cause, field or value needs no example here.

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildCards, type Card } from "@todoke/i18n/format/cards";
import { Cause, Overview } from "@todoke/operations/contract/status";
import { createAlertFormat } from "@todoke/sweeper/alerts/message";
import { buildAlertSubject } from "@todoke/sweeper/alerts/subject";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import * as z from "zod";

const root = join(import.meta.dirname, "../../..");
const TIMES = ["2026-05-20T09:10:00.000Z", "2026-05-20T09:00:00.000Z"] as const;
const format = createAlertFormat({ name: "" }, () => Date.parse(TIMES[0]));

const cardSource = globSync(join(root, "packages/i18n/src/format/cards/*.ts"))
  .map((file) => readFileSync(file, "utf8"))
  .join("\n");

/** The schema does not list the values of a text such as `reason`. These are the ones that a card asks for. */
const comparedWith = (field: string): string[] =>
  Array.from(cardSource.matchAll(RegExp(`\\b${field} [!=]== "(.+?)"`, "g")), ([, one = ""]) => one);

function draw(schema: z.core.$ZodType, field = ""): fc.Arbitrary<unknown> {
  if (schema instanceof z.ZodObject) {
    const fields = Object.entries(schema.shape).map(([name, one]) => [name, draw(one, name)]);
    return fc.record(Object.fromEntries(fields));
  }
  if (schema instanceof z.ZodOptional)
    return fc.option(draw(schema.unwrap(), field), { nil: undefined, freq: 3 });
  if (schema instanceof z.ZodArray) return fc.tuple(draw(schema.element, field));
  if (schema instanceof z.ZodEnum) return fc.constantFrom(...schema.options);
  if (schema instanceof z.ZodLiteral) return fc.constantFrom(...schema.values);
  if (schema instanceof z.ZodRecord) return fc.constant({});
  if (schema instanceof z.ZodBoolean) return fc.boolean();
  if (schema instanceof z.ZodNumber) return fc.constantFrom(0, 2, 5_000);
  if (schema instanceof z.ZodISODateTime) return fc.constantFrom(...TIMES);
  if (schema instanceof z.ZodString) return fc.constantFrom("x", ...comparedWith(field));
  throw new Error(`Add the type of ${field} to draw()`);
}

function describe(cause: Cause, overview: Overview): Card[] {
  try {
    return buildCards({ ...overview, causes: [cause] }, format);
  } catch (error) {
    // It lacks a time that a real cause with this code always has.
    if (error instanceof RangeError) return [];
    throw error;
  }
}

async function drawTitles(): Promise<Set<string>> {
  const cards = (await fc.sample(draw(Overview), { seed: 1, numRuns: 300 })).flatMap((drawn) => {
    const overview = Overview.parse(drawn);
    const causes = Cause.shape.code.options.flatMap((code) =>
      overview.causes.map((cause) => ({ ...cause, code })),
    );
    // The card looks the warning's code up in a table.
    const doubled = overview.causes.map(
      (cause) => ({ ...cause, code: "lost_work", reason: "late_write" }) as const,
    );
    return [...causes, ...doubled].flatMap((one) =>
      one.severity === "info" ? [] : describe(one, overview),
    );
  });
  // An alarm reports that alerts fail, and leads to the same table.
  const reported = cards.filter(
    (card) => buildAlertSubject(card) || card.cause.code === "alerts_failing",
  );
  return new Set(reported.map(({ title }) => title));
}

const { sources, noSubscriber } = format.t().overview.cards;

/** They are narrow, so that one title cannot stand for another. A drawn cause can lack any value. */
const placeholders: Readonly<Record<string, string>> = {
  N: "[\\d,]+\\+?",
  NAME: `(\\w*|\\w+\\(\\) of x?|${[...Object.values(sources), noSubscriber].join("|")})`,
  TYPE: "x?",
  TIME: "([\\d:]*|\\d+[a-z]+)",
  REASON: ".+",
};

test("the runbook has the title of each alert, and no other", async () => {
  const runbook = readFileSync(join(root, "docs/operations.md"), "utf8");
  const section = runbook.split(/^#+ /m).find((one) => one.startsWith("Alerts\n")) ?? "";
  const listed = [...section.matchAll(/^\| `(.*?)` \|/gm)].flatMap(([, cell = ""]) =>
    cell.split("`, `"),
  );
  const fits = (row: string, title: string) =>
    RegExp(`^${row.replace(/\b[A-Z]+\b/g, (word) => placeholders[word] ?? word)}$`).test(title);
  const titles = [...(await drawTitles())];
  expect({
    missing: titles.filter((title) => !listed.some((row) => fits(row, title))),
    neverDrawn: listed.filter((row) => !titles.some((title) => fits(row, title))),
  }).toEqual({ missing: [], neverDrawn: [] });
});
