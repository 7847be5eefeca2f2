import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { exportJWK, exportSPKI, generateKeyPair, type JWTHeaderParameters, SignJWT } from "jose";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createAccess, createToken } from "./access.ts";
import type { Access } from "./context.ts";

const now = Date.parse("2026-05-20T00:00:00.000Z");
const ask = (access: Access, headers: Record<string, string>) =>
  access.authenticate(new Headers(headers));
const refused = (code: string) => expect.objectContaining({ code });

describe("authentication none", () => {
  test.each([
    ["local", "127.0.0.1", true],
    ["local", "0.0.0.0", false],
    ["local", undefined, false],
    ["production", "127.0.0.1", false],
  ])("in the stage %s at %s: %s", (stage, hostname, isAllowed) => {
    const create = () =>
      createAccess({ mode: "none", stage, ...(hostname && { hostname }) }, () => now);
    if (isAllowed) expect(create().mode).toBe("none");
    else expect(create).toThrow(/"none" is for this machine only/);
  });
});

describe("tokens", () => {
  const hanako = createToken({ name: "hanako", role: "viewer", expiresAt: now + 1 });
  const deploy = createToken({ name: "deploy", role: "admin", expiresAt: now });
  const accessOf = (tokens: unknown) =>
    createAccess({ mode: "token", stage: "production", tokens: JSON.stringify(tokens) }, () => now);
  const access = accessOf([hanako.hashed, deploy.hashed]);

  test("are accepted if their hash is listed, also beside CloudFront's Authorization", async () => {
    const known = { name: "hanako", role: "viewer" };
    expect(await ask(access, { authorization: `bearer ${hanako.token}` })).toEqual(known);
    const authorization = "AWS4-HMAC-SHA256 Credential=x, Signature=y";
    expect(await ask(access, { authorization, "x-ops-token": hanako.token })).toEqual(known);
    await expect(ask(access, { "x-ops-token": deploy.token })).rejects.toEqual(
      refused("token_expired"),
    );
  });

  test.each([
    ["none", {}],
    ["another scheme", { authorization: `Basic ${hanako.token}` }],
    ["an unknown token", { "x-ops-token": "todoke_x" }],
    ["the hash itself", { "x-ops-token": hanako.hashed.sha256 }],
  ])("are refused: %s", async (_, headers: Record<string, string>) => {
    await expect(ask(access, headers)).rejects.toEqual(refused("not_authenticated"));
  });

  test("with an invalid entry stop the start, and the error does not quote them", () => {
    const create = () => accessOf([{ ...hanako.hashed, sha256: "todoke_secret" }]);
    expect(create).toThrow(/OpsTokens cannot be used: 0\.sha256/);
    expect(create).not.toThrow(/todoke_secret/);
  });
});

describe("JWT", () => {
  const seconds = (fromNow: number) => Math.floor(now / 1_000) + fromNow;
  const good = {
    sub: "hanako",
    iss: "https://issuer.example/",
    aud: "todoke",
    exp: seconds(300),
    roles: ["todoke-viewer", "todoke-operator", "other"],
  };
  let pair: Awaited<ReturnType<typeof generateKeyPair>>;
  let url = "";
  let answer: RequestListener | undefined;
  const server = createServer(async (request, response) => {
    if (answer) return answer(request, response);
    response.setHeader("content-type", "application/json");
    response.end(
      JSON.stringify({ keys: [{ ...(await exportJWK(pair.publicKey)), kid: "key-1" }] }),
    );
  });
  beforeAll(async () => {
    pair = await generateKeyPair("RS256", { extractable: true });
    await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
    // A server that listens on a port has an address of this form.
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/jwks.json`;
  });
  afterAll(() => server.close());

  const accessWith = (changes: object = {}) => {
    const jwt = {
      jwksUrl: url,
      issuer: good.iss,
      audience: "todoke",
      algorithms: ["RS256"],
      roleClaim: "roles",
      roles: { "todoke-viewer": "viewer", "todoke-operator": "operator" },
      ...changes,
    };
    return createAccess({ mode: "jwt", stage: "production", jwt }, () => now);
  };
  type Key = typeof pair.privateKey | Uint8Array;
  const sign = (
    claims: object,
    header: Partial<JWTHeaderParameters> = {},
    key: Key = pair.privateKey,
  ) =>
    new SignJWT({ ...good, ...claims })
      .setProtectedHeader({ alg: "RS256", kid: "key-1", ...header })
      .sign(key);
  const show = (token: string, access = accessWith()) =>
    ask(access, { authorization: `Bearer ${token}` });

  test("leave no connection to the issuer open, because Lambda may purge it", async () => {
    const arrived = once(server, "request");
    await show(await sign({}));
    const [, response] = await arrived;
    expect(response.shouldKeepAlive).toBe(false);
  });

  test("get the highest role in the configured claim", async () => {
    expect(await show(await sign({}))).toEqual({ name: "hanako", role: "operator" });
    const nested = await sign({ roles: undefined, realm_access: { roles: ["todoke-viewer"] } });
    expect(await show(nested, accessWith({ roleClaim: "realm_access.roles" }))).toMatchObject({
      role: "viewer",
    });
    const scope = await sign({ roles: undefined, scope: "openid todoke-viewer" });
    expect(await show(scope, accessWith({ roleClaim: "scope" }))).toMatchObject({ role: "viewer" });
  });

  test.each<[string, object, string]>([
    ["another audience", { aud: "somebody-else" }, "not_authenticated"],
    ["another issuer", { iss: "https://evil.example/" }, "not_authenticated"],
    ["no subject", { sub: undefined }, "not_authenticated"],
    ["no expiry", { exp: undefined }, "not_authenticated"],
    ["an expiry in the past", { exp: seconds(-60) }, "token_expired"],
    ["none of our roles", { roles: ["constructor", "__proto__"] }, "forbidden"],
  ])("are refused with %s", async (_, claims, code) => {
    await expect(show(await sign(claims))).rejects.toEqual(refused(code));
  });

  test("are refused if they bring their own key or algorithm", async () => {
    const theirs = await generateKeyPair("RS256", { extractable: true });
    const pem = new TextEncoder().encode(await exportSPKI(pair.publicKey));
    const unsigned = [{ alg: "none" }, good].map((part) =>
      Buffer.from(JSON.stringify(part)).toString("base64url"),
    );
    const forged = [
      await sign({}, {}, theirs.privateKey),
      await sign({}, { jwk: await exportJWK(theirs.publicKey) }, theirs.privateKey),
      // Our public key, used as a shared secret.
      await sign({}, { alg: "HS256" }, pem),
      `${unsigned.join(".")}.`,
    ];
    for (const token of forged) {
      await expect(show(token)).rejects.toEqual(refused("not_authenticated"));
    }
    expect(() => accessWith({ algorithms: ["HS256"] })).toThrow(/jwt cannot be used: algorithms/);
  });

  test("get `unavailable` while the issuer is down, and work when it is back", async () => {
    const access = accessWith();
    answer = (_, response) => response.writeHead(500).end();
    await expect(show(await sign({}), access)).rejects.toEqual(refused("unavailable"));
    answer = undefined;
    expect(await show(await sign({}), access)).toMatchObject({ name: "hanako" });
  });
});
