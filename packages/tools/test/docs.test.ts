import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";
import { defaultParts, listFilesOfPart } from "../src/tests/parts.ts";

const read = (path: string): string => readFileSync(resolve(root, path), "utf8");
/** With slashes on Windows too, as in a link. */
const listFiles = (patterns: string[]): string[] =>
  globSync(patterns, { cwd: root, exclude: ["**/node_modules", "**/dist"] }).map((file) =>
    file.replaceAll("\\", "/"),
  );
const pages = listFiles(["*.md", "docs/**/*.md", "packages/*/*.md"]);
const manual = listFiles(["docs/{,recipes/}*.md"]).filter((page) => !page.endsWith(".ja.md"));

/** The first group of each match. */
const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = ""]) => found);
const linksOf = (page: string) =>
  all(read(page).replace(/^```.*?^```/gms, ""), /\]\((?!\w+:)([^)]+)\)/g);
const anchorsOf = (page: string) =>
  all(read(page), /^#+ (.+)$/gm).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\d _-]/gu, "")
      .replaceAll(" ", "-"),
  );

test.each([
  ["docs/guarantees.md", 14],
  ["packages/operations/README.md", 4],
])("%s names tests that exist", (page, least) => {
  // `[file](path): *words of the test's title*`
  const named = [...read(page).matchAll(/\]\(([^)]+)\): \*([^*]+)\*/g)];
  expect(named.length).toBeGreaterThanOrEqual(least);
  const missing = named.filter(
    ([, path = "", words = ""]) => !read(resolve(root, dirname(page), path)).includes(words),
  );
  expect(missing.map(([text]) => text)).toEqual([]);
});

test("each guarantee names a test that `npm test` runs", () => {
  const files = defaultParts.flatMap(listFilesOfPart);
  const rows = read("docs/guarantees.md").match(/^\| \*\*.+/gm) ?? [];
  expect(rows.length).toBeGreaterThanOrEqual(18);
  const without = rows.filter(
    (row) => !all(row, /\]\(\.\.\/([^)]+)\): \*/g).some((file) => files.includes(file)),
  );
  expect(without).toEqual([]);
});

test("every link leads to a file, and to a heading if it names one", () => {
  expect(pages.length).toBeGreaterThan(10);
  const broken = pages.flatMap((page) =>
    linksOf(page).flatMap((link) => {
      const [path, anchor] = link.split("#");
      const target = path ? resolve(root, dirname(page), path) : resolve(root, page);
      const works = existsSync(target) && (!anchor || anchorsOf(target).includes(anchor));
      return works ? [] : `${page}: ${link}`;
    }),
  );
  expect(broken).toEqual([]);
});

const SHELL_BLOCK = /^ *```(?:sh|bash|zsh|shell)\n(.*?)^ *```/gms;
/** Only a comment is captured. The other parts skip a here-document, an escape and quotes. */
const COMMENT = /<< ?'?EOF.*?^ *EOF$|\\.|'[^']*'|"(?:\\.|[^"\\])*"|(?<![^\s;&|])(#[^\n]*)/gms;
const shellComments = (text: string): string[] =>
  all(text, SHELL_BLOCK).flatMap((code) => all(code, COMMENT).filter(Boolean));

// By default, zsh on a Mac reads a pasted comment as arguments.
test("no shell block of any page has a comment", () => {
  const code = [
    "# it's one",
    `a 'b # c' "d # e" $# f#g # two`,
    "cat <<'EOF'",
    "# h",
    "EOF",
    "i;# three",
  ];
  const sample = ["```sh", ...code, "```"].join("\n");
  expect(shellComments(sample)).toEqual(["# it's one", "# two", "# three"]);
  // Not `git ls-files`: a download of the repository has no git.
  const everyPage = listFiles(["**/*.md", ".{ci,github}/**/*.md"]);
  expect(everyPage).toEqual(expect.arrayContaining(pages));
  const found = everyPage.flatMap((page) =>
    shellComments(read(page)).map((comment) => `${page}: ${comment}`),
  );
  expect(found).toEqual([]);
});

test.each(["README", "docs/README"])("%s has the same commands and links in Japanese", (name) => {
  const links = (page: string) => linksOf(page).map((link) => link.replace(/[.-]ja\./, "."));
  const commands = (page: string) => all(read(page), /^(npm .+)/gm);
  expect(links(`${name}.ja.md`)).toEqual(links(`${name}.md`));
  expect(commands(`${name}.ja.md`)).toEqual(commands(`${name}.md`));
});

test("the table of contents lists every page", () => {
  const listed = linksOf("docs/README.md").map((link) => `docs/${link}`);
  expect(manual.filter((page) => !listed.includes(page))).toEqual(["docs/README.md"]);
});

test("Getting started has the same code and links in Japanese", () => {
  const english = "docs/getting-started.md";
  const japanese = "docs/getting-started.ja.md";
  // Only a comment at the end of a line is translated.
  const code = (page: string) =>
    all(read(page), /(^```.*?^```|`[^`\n]+`)/gms).map((one) =>
      one.replace(/(?<=\S) +\/\/ .*/g, ""),
    );
  const links = (page: string) =>
    linksOf(page).filter((link) => !/^(#|getting-started|README)/.test(link));
  expect(code(english).length).toBeGreaterThan(10);
  // The Japanese dashboard has its own name for the state.
  expect(code(japanese)).toEqual(code(english).filter((one) => one !== "`sent`"));
  expect(links(japanese)).toEqual(links(english));
});

test("each page that a message names exists, with the section that it names", () => {
  const sources = globSync("packages/*/src/**/*.{ts,tsx}", { cwd: root }).map(read).join("\n");
  const named = [
    ...sources.matchAll(/(?:"([^"\n]+)" in [\w/]*?)?\b(docs\/[\w./-]+?\.md)(?:#([\w-]+))?/g),
  ];
  expect(named.filter(([, section]) => section).length).toBeGreaterThanOrEqual(2);
  const missing = named.filter(
    ([, section, page = "", anchor]) =>
      !pages.includes(page) ||
      (anchor && !anchorsOf(page).includes(anchor)) ||
      (section && !read(page).includes(`# ${section}\n`)),
  );
  expect(missing.map(([text]) => text)).toEqual([]);
});

// Released versions have printed this page for these tasks.
test("Procedures leads to the steps for a restore and for mark-applied", () => {
  expect(linksOf("docs/procedures.md")).toEqual(
    expect.arrayContaining(["rollback.md#restoring-tables", "recipes/replace-a-handler.md"]),
  );
});

test("the table of contents lists each recipe by its title", () => {
  const recipes = listFiles(["docs/recipes/*.md"]);
  expect(recipes.length).toBeGreaterThan(10);
  const links = recipes.map(
    (page) => `[${all(read(page), /^# (.+)/g)}](${page.replace("docs/", "")})`,
  );
  expect(links.filter((link) => !read("docs/README.md").includes(link))).toEqual([]);
});

test("neither the manual nor the changelog sends its reader to an ADR", () => {
  const linksToAdr = (page: string) => linksOf(page).some((link) => link.includes("adr/"));
  expect([...manual, "CHANGELOG.md"].filter(linksToAdr)).toEqual([]);
});

test("the table of releases and the changelog have each release, from today's version down", () => {
  const { version }: { version: string } = JSON.parse(read("package.json"));
  const releases = all(read("docs/upgrading.md"), /^\| (\d+\.\d+) \|/gm);
  expect(`${releases[0]}.0`).toBe(version);
  // As a text or a decimal, 0.10 would come before 0.9.
  const byVersion = new Intl.Collator("en", { numeric: true }).compare;
  expect(releases).toEqual(releases.toSorted(byVersion).toReversed());
  // The first release has no upgrade.
  expect(all(read("CHANGELOG.md"), /^## (.+)/gm)).toEqual(releases.slice(0, -1));
});

// With `import { z }`, a bundler keeps all of Zod, with its messages in every language.
test("each example imports Zod as a namespace", () => {
  expect(pages.filter((page) => /^ *import \{ z \} from/m.test(read(page)))).toEqual([]);
});

test("no page installs Todoke from the registry, where it does not exist", () => {
  expect(pages.filter((page) => /(install|add| i) (\S+ )*todoke(\s|`|@)/.test(read(page)))).toEqual(
    [],
  );
});
