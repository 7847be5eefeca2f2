import { dirname, join, relative } from "node:path";
import { parseSync } from "vite";
import { app } from "./app.ts";
import type { Snippet } from "./find.ts";
import { findTypeErrors } from "./tsc.ts";

/** Files of one page that the snippets of other pages import. */
const SHARED_FILES = {
  "src/events.ts": "docs/getting-started.md",
  "src/api.ts": "docs/webhooks.md",
  "src/schema.ts": "docs/postgres.md",
  "src/shapes.ts": "docs/sending.md",
  "src/statistics.ts": "docs/subscribers.md",
};

/**
 * Type-checks all snippets in one run of tsc.
 *
 * @returns the errors of each snippet that has some
 * @throws Error if tsc fails, or the app around the snippets has an error
 */
export function compile(snippets: readonly Snippet[]): Map<Snippet, string> {
  const { files, origins, errors } = buildProject(snippets);
  for (const error of findTypeErrors(files)) {
    const snippet = origins.get(error.slice(0, error.indexOf("(")));
    if (snippet === undefined) throw new Error(error);
    errors.set(snippet, (errors.get(snippet) ?? "") + error.slice(error.indexOf("error TS")));
  }
  return errors;
}

/**
 * Each source becomes a folder, and each snippet a module. A block that starts with a file name, such
 * as `// src/db.ts`, must be complete. Any other snippet may use the names of earlier blocks of its
 * page, and those of `names.ts` in {@link app}.
 *
 * @returns the text and the snippet of each path, and the syntax errors
 */
export function buildProject(snippets: readonly Snippet[]) {
  const files = new Map(Object.entries(app));
  const origins = new Map<string, Snippet>();
  const errors = new Map<Snippet, string>();
  const shared = namesIn(app["names.ts"]);
  files.set("names.ts", app["names.ts"] + exportAll(shared));

  for (const [source, own] of Map.groupBy(snippets, (one) => one.source)) {
    const scope = new Map(shared.map((name) => [name, "names.ts"]));
    if (source.endsWith("kysely.ts")) scope.set("db", "kysely.ts");
    const [, client] =
      /^packages\/postgres\/src\/(drizzle|kysely|pg|postgres|prisma)\.ts$/.exec(source) ?? [];
    for (const [index, snippet] of own.entries()) {
      const [, name] = /^\s*\/\/ (\S+\.ts)\n/.exec(snippet.code) ?? [];
      const isFirst = name !== undefined && !files.has(join(source, name));
      const extension = snippet.kind === "script" ? "js" : "ts";
      const path = join(source, isFirst ? name : `src/${index}.${extension}`);
      const code =
        (client ? `import { database, transaction } from "todoke/${client}";\n` : "") +
        asModule(snippet.code);
      // After one syntax error, tsc would check no types at all.
      const [syntax] = parseSync(path, code, { sourceType: "module" }).errors;
      if (syntax) {
        errors.set(snippet, syntax.message);
        continue;
      }
      const declared = namesIn(code);
      const imports = [...(name ? [] : scope)]
        .filter(([one]) => !declared.includes(one))
        .map(
          ([one, from]) =>
            `import { $${one} as ${one} } from "./${relative(dirname(path), from)}";`,
        );
      files.set(path, imports.join("") + code + exportAll(declared));
      origins.set(path, snippet);
      if (snippet.kind === "block") for (const one of declared) scope.set(one, path);
      // One page has both a table and a component of this name.
      scope.set("invoices", "names.ts");
    }
    for (const [file, page] of Object.entries(SHARED_FILES)) {
      const path = join(source, file);
      const original = relative(dirname(path), join(page, file));
      if (!files.has(path)) files.set(path, `export * from "${original}";`);
    }
  }
  return { files, origins, errors };
}

/** Options, with or without their braces, are checked against the types that take them. */
function asModule(snippet: string): string {
  const code = snippet
    // The project has this file from the repository.
    .replace('/// <reference path="./.sst/platform/config.d.ts" />', "")
    .replace(/^\s*(\/\/ .*\s*)*/, "")
    .trimEnd();
  if (code.startsWith("...")) return `({ ${code} });`;
  if (code.startsWith("{")) return `(${code}) satisfies Options;`;
  return /^\w+: /.test(code) ? `({ ${code}\n}) satisfies Options;` : code;
}

/** The names that a module imports or declares. */
const namesIn = (code: string): string[] =>
  parseSync("module.ts", code).program.body.flatMap((statement) => {
    const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
    if (node?.type === "ImportDeclaration") return node.specifiers.map(({ local }) => local.name);
    const declarations = node?.type === "VariableDeclaration" ? node.declarations : [node];
    return declarations.flatMap((one) => {
      if (!one || !("id" in one)) return [];
      const ids =
        one.id?.type === "ObjectPattern" ? one.id.properties.map(({ value }) => value) : [one.id];
      return ids.flatMap((id) => (id?.type === "Identifier" ? id.name : []));
    });
  });

/** With a prefix, because the module may export some of the names itself. */
const exportAll = (names: readonly string[]): string =>
  `\nexport { ${names.map((name) => `${name} as $${name}`).join(", ")} };`;
