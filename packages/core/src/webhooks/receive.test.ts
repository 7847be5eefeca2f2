import crypto, { createHmac, randomBytes } from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { plainBody } from "../messages/attributes.ts";
import { type EndpointOptions, toEndpoint } from "./endpoint.ts";
import type { WebhookProvider } from "./providers.ts";
import { type NotAccepted, receiveWebhook } from "./receive.ts";

const MIB = 1_024 * 1_024;
const secret = "a secret";
const provider: WebhookProvider = {
  algorithm: "sha512",
  encoding: "hex",
  signed: (header) => ({ signatures: [header("x-signature")] }),
  read: (data) => [{ id: data.id, type: data.type, data }],
  eventHeaders: ["x-delivery"],
};

const post = (body: NonNullable<RequestInit["body"]>, headers: Record<string, string>) =>
  new Request("http://127.0.0.1/", { method: "POST", body, headers, duplex: "half" });

const sign = (body: string | Buffer) => createHmac("sha512", secret).update(body).digest("hex");

const signed = (body: string | Buffer<ArrayBuffer>, headers = {}) =>
  post(body, { "x-signature": sign(body), ...headers });

async function deliver(request: Request, changes: Partial<WebhookProvider> = {}) {
  const bodies: string[] = [];
  const reports: NotAccepted[] = [];
  const endpoint = toEndpoint("shop", { secret, provider: { ...provider, ...changes } });
  const { status } = await receiveWebhook(request, endpoint, {
    clock: () => 0,
    send: async (events) => void bodies.push(...events.map((event) => plainBody(event) ?? "")),
    report: (notAccepted) => void reports.push(notAccepted),
  });
  return { status, reports, bodies, sent: bodies.map((body) => JSON.parse(body)) };
}

test.each<[RegExp, string, object]>([
  [/no secret/, "stripe", { secret: "" }],
  [/no secret/, "stripe", { secret: " \n" }],
  [/no secret/, "stripe", {}],
  [/no secret/, "stripe", { secret: [] }],
  [/no secret/, "stripe", { secret: [secret, ""] }],
  [/no secret/, "standard", { secret: "whsec_" }],
  [/one of: stripe, github/, "clerk", { secret }],
  [/one of: stripe, github/, "constructor", { secret }],
  [/needs the functions/, "shop", { secret, provider: { encoding: "hex" } }],
  [/name of a webhook/, "a.b", { secret, provider }],
  [/name of a webhook/, "todoke", { secret, provider }],
])("refuses the options with %s: %s %j", (why, name, options) => {
  // As an app without types could pass them.
  expect(() => toEndpoint(name, options as EndpointOptions)).toThrow(why);
});

test("the signature is compared in constant time, in either case of hex", async () => {
  const body = '{"id":"1","type":"a"}';
  const request = () => post(body, { "x-signature": sign(body).toUpperCase() });
  expect(await deliver(request())).toMatchObject({ status: 200 });
  const compare = vi.spyOn(crypto, "timingSafeEqual").mockReturnValue(false);
  syncBuiltinESMExports();
  onTestFinished(() => {
    compare.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await deliver(request())).toMatchObject({ status: 401 });
});

test("the signature is over the bytes, and not over their text", async () => {
  // Both are decoded as U+FFFD.
  const request = post(Buffer.from([0xff]), { "x-signature": sign("\ufffd") });
  expect(await deliver(request)).toMatchObject({ status: 401, sent: [] });
});

test("long numbers keep their digits, and the body cannot pose as another envelope", async () => {
  const body = '{"id":9007199254740993,"type":"paid","Records":[{"s3":{}}],"note":"\\uffff"}';
  expect((await deliver(signed(`\ufeff${body}`))).bodies).toEqual([
    `{"id":"shop/9007199254740993","type":"shop.paid","data":${body}}`,
  ]);
});

test("every event of a request is sent, also beyond one batch of SQS", async () => {
  const ids = [..."abcdefghijklmnopqrstuvwxy"];
  const read = () => ids.map((id) => ({ id, type: "a", data: {} }));
  const { status, sent } = await deliver(signed("{}"), { read });
  expect(status).toBe(200);
  expect(sent.map(({ id }) => id.replace("shop/", "")).join("")).toBe("abcdefghijklmnopqrstuvwxy");
});

describe("a signed request that is no event", () => {
  test.each([
    ["is not a JSON object", ""],
    ["is not a JSON object", "[1]"],
    ["has no id", '{"type":"a"}'],
    ["has no id", '{"id":{},"type":"a"}'],
    ["Reading it failed", `{"id":"1","type":"a","b":${"[".repeat(50_000)}${"]".repeat(50_000)}}`],
  ])("is kept whole: %s", async (why, body) => {
    const { status, sent } = await deliver(signed(body, { "x-delivery": "D-1", cookie: "a=b" }));
    expect(status).toBe(200);
    expect(sent).toMatchObject([{ type: "todoke.unreadable_webhook" }]);
    expect(sent[0].data).toEqual({
      why: expect.stringMatching(`${why}.*has the whole body`),
      headers: { "x-delivery": "D-1" },
      body,
    });
  });

  test("keeps bytes that are not UTF-8", async () => {
    const { sent } = await deliver(signed(Buffer.from([0x82, 0xa0])));
    expect(sent).toMatchObject([{ data: { body_base64: "gqA=" } }]);
  });

  test("has no payload in the error of read()", async () => {
    const read = () => {
      throw new Error("no account for hanako");
    };
    const { sent } = await deliver(signed('{"name":"hanako"}'), { read });
    expect(sent[0].data.why).toMatch(/no account for (?!hanako)/);
  });

  test("does not hold back the other events of its batch", async () => {
    const read = () => ["1", undefined, "3"].map((id) => ({ id, type: "a", data: {} }));
    expect((await deliver(signed("{}"), { read })).sent).toMatchObject([
      { id: "shop/1" },
      { id: "shop/3" },
      { data: { why: expect.stringContaining("no id. Its other events (2) were sent") } },
    ]);
  });

  test.each([
    ["over 4 MiB", "x".repeat(4 * MIB), 3 * MIB],
    ["that the dashboard could not show", '"'.repeat(MIB), 0.5 * MIB],
    ["that gzip cannot shrink", randomBytes(MIB).toString("base64"), 0.75 * MIB],
  ])("keeps the start of a body %s", async (_, filler, least) => {
    const body = JSON.stringify({ id: "1", type: "a", filler });
    const { status, sent } = await deliver(signed(body));
    expect(status).toBe(200);
    expect(sent[0].data.why).toMatch(/shop\/1 is too large for SQS.*only the start/);
    expect(body.startsWith(sent[0].data.body)).toBe(true);
    expect(sent[0].data.body.length).toBeGreaterThan(least);
  });
});

test("no more than 6 MiB is read, and nothing if the length says so or no signature is there", async () => {
  async function readOf(headers: Record<string, string>) {
    let mebibytes = 0;
    const pull = (controller: ReadableStreamDefaultController) => {
      if (++mebibytes > 20) controller.close();
      else controller.enqueue(new Uint8Array(MIB));
    };
    const request = post(new ReadableStream({ pull }, { highWaterMark: 0 }), headers);
    const { status, reports } = await deliver(request);
    return [status, reports[0]?.why, mebibytes];
  }
  expect(await readOf({ "x-signature": "a" })).toEqual([413, "too_large", 7]);
  const length = { "x-signature": "a", "content-length": String(6 * MIB + 1) };
  expect(await readOf(length)).toEqual([413, "too_large", 0]);
  expect(await readOf({})).toEqual([401, "no_signature", 0]);
});

describe("an app's provider", () => {
  const body = '{"id":"1","type":"a"}';
  const versioned: Partial<WebhookProvider> = {
    signed: (header) => ({
      signatures: /,v1=(\w+)$/.exec(header("x-signature"))?.slice(1) ?? [],
      prefix: header("Host"),
    }),
  };

  test.each([
    [{ host: "shop.test" }, ["no_signature"]],
    [{ "x-signature": "a,v2=00" }, ["wrong_signature"]],
    [{ "stripe-signature": "t=1" }, ["wrong_provider"]],
    [{ "x-signature": `a, v1=${sign(body)}` }, []],
  ])("reports %j as %j", async (headers, reasons) => {
    const { reports } = await deliver(post(body, headers), versioned);
    expect(reports.map(({ why }) => why)).toEqual(reasons);
  });

  test("gets the headers as they were sent, so that its ids stay", async () => {
    const { sent } = await deliver(signed(body, { "x-delivery": "a, a" }), {
      read: (data, header) => [{ id: header("x-delivery"), type: 7, data }],
    });
    expect(sent).toMatchObject([{ id: "shop/a, a", type: "shop/untyped" }]);
  });
});

test("a request with a signature is reported before the handler throws", async () => {
  async function reportsOf(request: Request, error: RegExp, own = provider) {
    const reasons: string[] = [];
    const answer = receiveWebhook(request, toEndpoint("shop", { secret, provider: own }), {
      clock: () => 0,
      send: async () => {},
      async report({ why }) {
        await new Promise(setImmediate);
        reasons.push(why);
      },
    });
    await expect(answer).rejects.toThrow(error);
    return reasons;
  }
  const [real, scan] = [signed("{}"), post("{}", {})];
  await Promise.all([real.json(), scan.json()]);
  expect(await reportsOf(real, /already read/)).toEqual(["body_read"]);
  expect(await reportsOf(scan, /already read/)).toEqual([]);
  const parsing: WebhookProvider = {
    ...provider,
    signed: (header) => JSON.parse(header("x-signature")),
  };
  expect(await reportsOf(signed("{}"), /JSON/, parsing)).toEqual(["wrong_signature"]);
});

test("a scanner's Authorization header is no signature", async () => {
  const signed: WebhookProvider["signed"] = (header) => ({
    signatures: /^HMAC (.+)/.exec(header("authorization"))?.slice(1) ?? [],
  });
  const whyOf = async (authorization: string) =>
    (await deliver(post("", { authorization }), { signed })).reports[0]?.why;
  expect([await whyOf("Basic eDp5"), await whyOf("HMAC 00")]).toEqual([
    "no_signature",
    "wrong_signature",
  ]);
});
