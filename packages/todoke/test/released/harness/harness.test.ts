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
