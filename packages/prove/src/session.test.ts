// Credentials from the user's file to a program. packages/todoke/test/prove.rehearsals.test.ts does so with SST.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import { close, listen } from "@todoke/local/base/server";
import { expect, onTestFinished, test, vi } from "vitest";
import { serveCredentials } from "./credential-server.ts";
import { openSession } from "./session.ts";

/** This STS takes the first letter of a key as its account. */
async function signIn() {
  const sts = createServer(({ headers }, response) => {
    const [, account] = /Credential=(.)/.exec(headers.authorization ?? "") ?? [];
    response.end(
      `<GetCallerIdentityResponse><GetCallerIdentityResult><Account>${account}</Account></GetCallerIdentityResult></GetCallerIdentityResponse>`,
    );
  });
  const endpoint = `http://127.0.0.1:${await listen(sts)}`;
  const folder = mkdtempSync(join(tmpdir(), "todoke-session-"));
  onTestFinished(async () => {
    vi.useRealTimers();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
    await close(sts);
  });
  const setKey = (key: string) =>
    writeFileSync(
      join(folder, "credentials"),
      `[default]\naws_access_key_id = ${key}\naws_secret_access_key = s\naws_session_token = t\n`,
    );
  setKey("A1");
  for (const name of Object.keys(process.env))
    if (name.startsWith("AWS_")) vi.stubEnv(name, undefined);
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  vi.stubEnv("AWS_REGION", "eu-west-1");
  vi.stubEnv("AWS_CONFIG_FILE", devNull);
  vi.stubEnv("AWS_SHARED_CREDENTIALS_FILE", join(folder, "credentials"));
  vi.stubEnv("AWS_ENDPOINT_URL_STS", endpoint);
  vi.useFakeTimers({ toFake: ["Date"] });
  const session = await openSession();
  async function keyAfter(minutes: number): Promise<string> {
    vi.advanceTimersByTime(minutes * 60_000);
    return (await session.credentials()).accessKeyId;
  }
  return { session, endpoint, setKey, keyAfter };
}

test("a session renews its keys, and takes none of another account", async () => {
  const { setKey, keyAfter } = await signIn();
  setKey("A2");
  expect([await keyAfter(0), await keyAfter(2)]).toEqual(["A1", "A2"]);
  setKey("B1");
  expect(await keyAfter(2)).toBe("A2");
  await expect(keyAfter(10)).rejects.toThrow("now those of another account");
  setKey("A3");
  expect(await keyAfter(0)).toBe("A3");
});

test("a program gets the session's keys and endpoint, and no other source of credentials", async () => {
  const { session, endpoint } = await signIn();
  await using server = await serveCredentials(session, {
    PATH: "/bin",
    AWS_CA_BUNDLE: "ca.pem",
    AWS_PROFILE: "other",
    AWS_ACCESS_KEY: "other",
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "/other",
    AWS_OF_A_LATER_SDK: "other",
    SST_AWS_ACCESS_KEY_ID: "other",
    PULUMI_CONFIG: '{"aws:profile":"other"}',
  });
  const {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: url = "",
    AWS_CONTAINER_AUTHORIZATION_TOKEN: authorization = "",
    ...others
  } = server.variables;
  expect(others).toEqual({
    PATH: "/bin",
    AWS_CA_BUNDLE: "ca.pem",
    AWS_ENDPOINT_URL: endpoint,
    AWS_REGION: "eu-west-1",
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
    AWS_EC2_METADATA_DISABLED: "true",
  });
  const answer = await fetch(url, { headers: { authorization } });
  expect(await answer.json()).toMatchObject({ AccessKeyId: "A1", Token: "t" });
  expect((await fetch(url)).status).toBe(403);
});
