import { expect, test } from "vitest";
import { runProgram } from "./run-program.ts";

const runNode = (code: string, input = "") => runProgram(process.execPath, ["-e", code], { input });

test("passes the input, and returns the output", () => {
  expect(runNode("process.stdin.pipe(process.stdout)", "a b")).toBe("a b");
});

test("the error of a failed program has its stderr", () => {
  expect(() => runNode('process.stderr.write("No secrets found"); process.exitCode = 1')).toThrow(
    expect.objectContaining({ stderr: "No secrets found" }),
  );
});

test("throws if the program is missing", () => {
  expect(() => runProgram("todoke-missing", [], {})).toThrow("ENOENT");
});
