import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { refuseAmbiguousSettings, refuseShortKeys, refuseWindows } from "./settings.ts";

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "todoke-settings-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test.for(["AWS_DEFAULT_PROFILE", "AWS_ACCESS_KEY"])("%s alone is refused", (name) => {
  const folder = emptyFolder();
  expect(() => refuseAmbiguousSettings({ [name]: "a" }, folder)).toThrow(`does not read ${name}.`);
  refuseAmbiguousSettings({ [name]: "a", AWS_PROFILE: "b" }, folder);
});

test("a .env that SST would read is refused", () => {
  const folder = emptyFolder();
  writeFileSync(join(folder, ".env"), "AWS_ACCESS_KEY_ID=other");
  expect(() => refuseAmbiguousSettings({}, folder)).toThrow("SST would read");
});

test("keys that expire before the removal are refused", () => {
  const keys = { AWS_ACCESS_KEY_ID: "a", AWS_CREDENTIAL_EXPIRATION: "2026-01-01T01:00:00+00:00" };
  expect(() => refuseShortKeys(keys, Date.parse("2026-01-01T00:45Z"))).toThrow("set AWS_PROFILE");
  refuseShortKeys(keys, Date.parse("2026-01-01T00:05Z"));
  refuseShortKeys({ AWS_ACCESS_KEY_ID: "a" }, 0);
});

test("on Windows, it asks for WSL", () => {
  expect(() => refuseWindows("win32")).toThrow("Run it in WSL.");
  refuseWindows("darwin");
});
