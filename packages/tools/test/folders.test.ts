import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { root } from "@todoke/testing/root";
import { expect, test } from "vitest";

/** A folder may import only from the folders before it. The linter sees only cycles of files. */
const orders = {
  core: "base hooks diagnostics values dynamodb messages definition inbox ops upgrades retrying recording publishing telemetry dead-letters erasing consumer sweeper sending webhooks subscriber wiring",
  i18n: "locales format",
  operations:
    "contract base activity events retrying dead-letters stats ignored jobs erasing lookup missed health",
  sweeper: "runner alerts tasks",
  local: "base faults engines lambda system web commands",
  dashboard: "styles settings api text state components forms layout rows pages",
};

test.each(Object.entries(orders))("imports in %s point one way", (name, order) => {
  const cwd = join(root, "packages", name, "src");
  const placeOf = (file: string) => order.split(" ").indexOf(file.replace(/[\\/.].*/, ""));
  const files = globSync("*/**/*.{ts,tsx}", { cwd, exclude: ["**/*.test.*"] });
  expect(files.length).toBeGreaterThan(10);
  expect(
    files.filter((file) => placeOf(file) < 0),
    "not in a listed folder",
  ).toEqual([]);
  const wrong = files.flatMap((file) =>
    (readFileSync(join(cwd, file), "utf8").match(/(?<=from "|import\(")\..+?(?=")/g) ?? [])
      .filter((path) => placeOf(join(file, "..", path)) > placeOf(file))
      .map((path) => `${file} imports ${path}`),
  );
  expect(wrong).toEqual([]);
});

const sources = globSync("{infra,packages/*,packages/*/{src,test}/**}/*.{ts,tsx,mjs}", {
  cwd: root,
  exclude: ["**/frozen"],
})
  .map((file) => file.replaceAll("\\", "/"))
  .map((file) => ({ file, text: readFileSync(join(root, file), "utf8") }));

test("no file uses the test folder of another package", () => {
  expect(sources.length).toBeGreaterThan(500);
  // Not only imports: a test can also give the path of a handler to the bundler.
  const wrong = sources.flatMap(({ file, text }) =>
    (text.match(/(?<=")\.\.\/[^"]+/g) ?? []).flatMap((path) => {
      const [owner] = /^packages\/[^/]+\/(?=test\/)/.exec(posix.join(file, "..", path)) ?? [];
      return owner === undefined || file.startsWith(owner) ? [] : [`${file} uses ${path}`];
    }),
  );
  expect(wrong, "move it to packages/testing").toEqual([]);
});

test("only tests and the lab import packages/testing, so it is in no build", () => {
  const wrong = sources
    .filter(({ file }) => !/\/test\/|\.test\.tsx?$|^packages\/(testing|lab)\//.test(file))
    .filter(({ text }) => /"(@todoke|[./]+|[./]+packages)\/testing\//.test(text));
  expect(wrong.map(({ file }) => file)).toEqual([]);
});
