// The pages of Start and Build are read in the order of the table of contents.
import { readDocsPage } from "@todoke/testing/manual";
import { expect, test } from "vitest";

const [firstApp = ""] = readDocsPage("README.md").split("| Go further |");
const pages = Array.from(firstApp.matchAll(/^\| \[.+?\]\((.+?)\)/gm), ([, page = ""]) => page);

/** The terms that each page introduces. */
const introduced: Record<string, string[]> = {
  "concepts.md": ["inbox", "receipt", "sweeper", "dead letter", "subscriber", "timer", "redrive"],
  "events.md": ["`unlessSuperseded`", "`payload_mismatch`"],
  "sending.md": ["`send`", "shape", "`group`", "todoke exec"],
  "subscribers.md": ["`once`", "`remember`", "follow-up", "chain"],
  "handlers.md": ["`load`", "`get`", "`NotYet`", "guard"],
  "testing.md": ["`tryEvent`", "`tryConsumer`", "`trySubscriber`"],
  "timers.md": ["due event", "`recordedAt`"],
};

test("each of these terms first appears on the page that introduces it", () => {
  const findFirstUse = (term: string) =>
    pages.find((page) => readDocsPage(page).toLowerCase().includes(term.toLowerCase()));
  const misplaced = Object.entries(introduced).flatMap(([page, terms]) =>
    terms.filter((term) => findFirstUse(term) !== page).map((term) => [term, findFirstUse(term)]),
  );
  expect(misplaced).toEqual([]);
});

test("each of those pages leads to the next", () => {
  expect(pages).toHaveLength(10);
  const withoutLink = pages.slice(0, -1).filter((page, index) => {
    const [, ending = ""] = readDocsPage(page).split(/^(?:## Next$|Next:)/m);
    return !ending.includes(`](${pages[index + 1]})`);
  });
  expect(withoutLink).toEqual([]);
});
