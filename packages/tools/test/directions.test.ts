// Runs the linter with this repository's rules, on small files that each have one case.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, onTestFinished, test } from "vitest";

/** What each package may import, as ARCHITECTURE.md draws it. */
const directions = {
  core: [],
  operations: ["core"],
  i18n: ["operations"],
  api: ["core", "operations"],
  sweeper: ["core", "operations", "i18n"],
  dashboard: ["operations", "i18n", "api"],
  lambda: ["core", "operations", "i18n", "api", "sweeper"],
};
const names = Object.keys(directions);

type Import = readonly [inPackage: string, path: string, kind?: "type"];

/** @param toFile a case's folder in `packages`, and its code */
function lint<Case>(cases: readonly Case[], toFile: (one: Case) => readonly [string, string]) {
  const folder = mkdtempSync(join(tmpdir(), "todoke-lint-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of ["biome.json", ".gitignore", "packages/tools/lint"])
    cpSync(join(root, path), join(folder, path), { recursive: true });
  for (const [index, [place, code]] of cases.map(toFile).entries()) {
    const file = join(folder, "packages", place, `case-${index}.ts`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, code);
  }
  const biome = join(root, "node_modules/@biomejs/biome/bin/biome");
  const args = [biome, "lint", "--reporter=github", "--diagnostic-level=error"];
  const { stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  return { accepted: cases.filter((_, index) => !stdout.includes(`case-${index}.ts`)) };
}

const findAccepted = (imports: readonly Import[]): Import[] =>
  lint(imports, ([name, path, kind]) => [
    `${name}/src`,
    `import ${kind ?? ""} { A } from "${path}";\nexport ${kind ?? "const"} B = A;\n`,
  ]).accepted;

test("the linter accepts an import between packages only in the direction of the design", () => {
  const toImport = (name: string, other: string): Import => [
    name,
    `@todoke/${other}/contract`,
    "type",
  ];
  const everyPair = names.flatMap((name) =>
    names.filter((other) => other !== name).map((other) => toImport(name, other)),
  );
  const allowed = Object.entries(directions).flatMap(([name, others]) =>
    others.map((other) => toImport(name, other)),
  );
  expect(findAccepted(everyPair)).toEqual(allowed);
});

test("no deployed code can import the dashboard, also not by a relative path", () => {
  const deployed = [...names, "functions", "orders", "postgres", "prove", "todoke"].filter(
    (name) => name !== "dashboard",
  );
  const imports = deployed.flatMap((name): Import[] => [
    [name, "@todoke/dashboard/text/csv"],
    [name, "../../dashboard/src/text/csv.ts"],
  ]);
  imports.push(["functions", "../../../dashboard/src/text/csv.ts"]);
  // A user's clone can have its own folder of that name.
  const usersOwn: Import = ["orders", "../../../apps/dashboard/src/schema.ts"];
  expect(findAccepted([...imports, usersOwn])).toEqual([usersOwn]);
});

test("no package of the library can import or resolve the example", () => {
  const library = [...names, "lab", "local", "postgres", "prove", "testing", "todoke"];
  const imports = [
    'export { events } from "@todoke/domain";',
    'export type { Tables } from "@todoke/domain/tables";',
    'import "@todoke/functions/consumer";',
    'import { handler } from "../../functions/src/consumer.ts";\nexport default handler;',
    'export * from "../../orders/src/index.ts";',
    'export const stage = await import("../../../infra/stage.ts");',
    'export type Events = typeof import("@todoke/domain").events;',
    'export const file = import.meta.resolve("@todoke/functions/consumer");',
  ];
  const inEach = (packages: string[]) =>
    packages.flatMap((name) => imports.map((code) => [`${name}/src`, code] as const));
  // The repository's scripts run the example.
  expect(lint(inEach([...library, "tools"]), (one) => one).accepted).toEqual(inEach(["tools"]));
});

test("the page gets no server code, and each library stays in its package", () => {
  const allowed: Import[] = [
    ["dashboard", "@todoke/operations/contract/causes"],
    ["i18n", "@todoke/operations/contract/causes"],
    ["operations", "@hono/zod-openapi"],
  ];
  const refused: Import[] = [
    ["dashboard", "@todoke/api/app"],
    ["dashboard", "@todoke/operations/contract"],
    ["dashboard", "../../operations/src/contract.ts"],
    ["i18n", "@todoke/operations/contract"],
    ["i18n", "@todoke/operations/jobs/jobs", "type"],
    ["i18n", "node:fs"],
    ["i18n", "solid-js"],
    ["operations", "hono"],
    ["operations", "sst"],
    ["core", "todoke"],
    ["lambda", "todoke/send"],
    ["lambda", "@todoke/local/base/app"],
    ["sweeper", "@hono/zod-openapi"],
    ["api", "@aws-sdk/client-dynamodb"],
    ["sweeper", "aws-lambda", "type"],
    ["sweeper", "sst"],
  ];
  expect(findAccepted([...allowed, ...refused])).toEqual(allowed);
});

test("a client of Todoke's functions needs the idle limit, and one of the app does not", () => {
  const allowed = [
    ["lambda/src", "withIdleLimit(new SQSClient({ region }))"],
    ["functions/src", "new DynamoDBClient()"],
    ["orders/src", "new DynamoDBClient()"],
  ] as const;
  const refused = [
    ["lambda/src", "new S3Client()"],
    ["lambda/src", "withCachedMiddleware(new SNSClient({ region }))"],
    ["lambda/src", "withIdleLimit(new SNSClient({ other: new STSClient() }))"],
    ["core/src", "new DynamoDB()"],
    ["operations/src", "new LambdaClient()"],
    ["sweeper/src", "new CloudWatchClient()"],
  ] as const;
  const { accepted } = lint([...allowed, ...refused], ([place, client]) => [
    place,
    `export const client = ${client};\n`,
  ]);
  expect(accepted).toEqual(allowed);
});
