import "./matchers.ts";
import { root } from "@todoke/testing/root";
import { shell } from "@todoke/testing/shell";
import { expect, test } from "vitest";
import { packedFile } from "../../install.ts";

test("the packed file has no file of these tests", async () => {
  const listed = await shell(root, `tar tzf "${await packedFile()}"`);
  expect(listed).toContain("package/cli.js");
  expect(listed).not.toMatch(/\/(released|frozen)\//);
});

// The apps get their libraries by links, so no package manager would report a narrower range.
test("the package accepts any version of each library, and requires only SST", async () => {
  const manifest = await shell(root, `tar xzOf "${await packedFile()}" package/package.json`);
  const { peerDependencies, peerDependenciesMeta } = JSON.parse(manifest);
  const { sst, ...others } = peerDependencies;
  expect(sst.split(" || ")).toContain("^4.2.6");
  for (const [name, range] of Object.entries(others))
    expect([range, peerDependenciesMeta[name]], name).toEqual(["*", { optional: true }]);
});

test.each([
  [{ a: { b: 2 } }, { a: { b: 1 } }],
  [{}, { a: null }],
  [{ a: 1 }, { a: undefined }],
  [{ a: 1 }, { a: {} }],
  [{ a: [1, 2] }, { a: [1] }],
  [undefined, { a: undefined }],
])("the matchers do not take %o for %o", (now, was) => {
  expect(() => expect(now).toHaveFields(was)).toThrow("and was");
  expect(() => expect([now]).toHaveItems([was])).toThrow("lacks");
});
