import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { root } from "@todoke/testing/root";
import { describe, expect, test } from "vitest";
import { defaultParts, filesOf } from "../src/tests/parts.ts";

const read = (path: string): string => readFileSync(resolve(root, path), "utf8");
const pages = globSync(["*.md", "docs/**/*.md", "packages/*/*.md"], { cwd: root });

/** The first group of each match. */
const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = ""]) => found);
const linksOf = (page: string) =>
  all(read(page).replace(/^```.*?^```/gms, ""), /\]\((?!\w+:)([^)]+)\)/g);

test("docs/guarantees.md names tests that exist", () => {
  // `[file](path): *words of the test's title*`
  const named = [...read("docs/guarantees.md").matchAll(/\]\(\.\.\/([^)]+)\): \*([^*]+)\*/g)];
  expect(named.length).toBeGreaterThanOrEqual(14);
  const missing = named.filter(([, path = "", words = ""]) => !read(path).includes(words));
  expect(missing.map(([text]) => text)).toEqual([]);
});

test("each guarantee names a test that `npm test` runs", () => {
  const files = defaultParts.flatMap(filesOf);
  const rows = read("docs/guarantees.md").match(/^\| \*\*.+/gm) ?? [];
  expect(rows.length).toBeGreaterThanOrEqual(18);
  const without = rows.filter(
    (row) => !all(row, /\]\(\.\.\/([^)]+)\): \*/g).some((file) => files.includes(file)),
  );
  expect(without).toEqual([]);
});

test("every link leads to a file, and to a heading if it names one", () => {
  const anchorsOf = (page: string) =>
    all(read(page), /^#+ (.+)$/gm).map((heading) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\d _-]/gu, "")
        .replaceAll(" ", "-"),
    );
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

test("both READMEs have the same commands and links, and list every page", () => {
  const links = (page: string) => linksOf(page).map((link) => link.replace(/[.-]ja\./, "."));
  const commands = (page: string) => all(read(page), /^(npm [^#\n]+)/gm);
  expect(links("README.ja.md")).toEqual(links("README.md"));
  expect(commands("README.ja.md")).toEqual(commands("README.md"));
  expect(links("README.md")).toEqual(expect.arrayContaining(globSync("docs/*.md", { cwd: root })));
});

test("no page installs Todoke from the registry, where it does not exist", () => {
  expect(pages.filter((page) => /(install|add| i) (\S+ )*todoke(\s|`|@)/.test(read(page)))).toEqual(
    [],
  );
});

describe("docs/configuration.md", () => {
  const page = read("docs/configuration.md");
  const documented = (heading: string) => {
    const section = page.split(/^## /m).find((text) => text.startsWith(`\`${heading}\`\n`)) ?? "";
    return all(section, /^\| `(?:--|\w+\.)?([\w-]+)` \|/gm).sort();
  };
  const membersOf = (file: string, name: string) => {
    const [body = ""] = all(
      read(`packages/${file}`),
      new RegExp(`^export interface ${name}\\b(.*?)^}`, "gms"),
    );
    // Parameters of function types are not members.
    return all(body.replace(/: \(\n.*?\) =>/gs, ":"), /^ +(?:readonly )?(\w+)\??[:(]/gm);
  };
  const flagsOf = (file: string) =>
    all(read(`packages/${file}`), /([\w-]+)"?: \{ type: "(?:string|boolean)"/g);

  test.each([
    ["new Todoke", membersOf("todoke/src/sst/args.ts", "TodokeArgs")],
    ["transform", membersOf("todoke/src/sst/args.ts", "TodokeTransform")],
    ["alerts", membersOf("todoke/src/sst/args.ts", "TodokeAlertsArgs")],
    ["dashboard", membersOf("todoke/src/sst/args.ts", "TodokeDashboardArgs")],
    ["subscribe", membersOf("todoke/src/sst/args.ts", "TodokeSubscriberArgs")],
    ["defineEvent", membersOf("core/src/definition/options.ts", "EventOptions")],
    [
      "createConsumer",
      [
        ...membersOf("functions/src/library/create-consumer.ts", "ConsumerOptions"),
        ...membersOf("core/src/definition/event.ts", "RegistryOptions"),
      ],
    ],
    [
      "createSubscriber",
      membersOf("functions/src/library/create-subscriber.ts", "SubscriberOptions"),
    ],
    ["todoke start", flagsOf("local/src/commands/flags.ts")],
    ["todoke token", flagsOf("todoke/src/token.ts")],
  ])("lists exactly the arguments of %s", (heading, names) => {
    expect(names.length).toBeGreaterThan(0);
    expect(documented(heading)).toEqual(names.toSorted());
  });

  test("lists each of Todoke's variables", () => {
    const sources = globSync("packages/*/src/**/*.ts", { cwd: root }).map(read).join("\n");
    // TODOKE_VERSION is a constant of the bundler.
    const names = new Set(all(sources, /\b(TODOKE_(?!VERSION)[A-Z_]+)/g));
    expect([...names].filter((name) => !page.includes(name))).toEqual([]);
  });
});
