import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { plainBody } from "../messages/attributes.ts";
import { type Endpoint, type EndpointOptions, toEndpoint } from "./endpoint.ts";
import type { TokenProvider } from "./providers.ts";
import { type NotAccepted, receiveWebhook } from "./receive.ts";

const MIB = 1_024 * 1_024;
const token = "whook_hanako";
const event = { id: "1", type: "paid", object_kind: "paid" };

/** It tries to store its token in two ways. */
const own: TokenProvider = {
  tokenHeader: "X-Key",
  read: (data, header) => [{ id: data.id, type: data.type, source: header("X-KEY"), data }],
  eventHeaders: ["x-key"],
};

const post = (headers: Record<string, string>, body: string | object = event) =>
  new Request("http://127.0.0.1/", {
    method: "POST",
    headers,
    body: typeof body === "string" ? body : JSON.stringify(body),
  });

/** Also checks that nothing which leaves the handler has the token. */
async function deliver(endpoint: Endpoint, request: Request) {
  const messages: unknown[] = [];
  const sent: unknown[] = [];
  const reports: NotAccepted[] = [];
  const answer = await receiveWebhook(request, endpoint, {
    clock: () => 0,
    async send(events) {
      messages.push(...events);
      sent.push(...events.map((one) => JSON.parse(plainBody(one) ?? "")));
    },
    report: (notAccepted) => void reports.push(notAccepted),
  }).then(({ status }) => status, String);
  expect(JSON.stringify([answer, messages, sent, reports])).not.toContain("hanako");
  return { answer, sent, reports };
}

const refused = (why: string, advice?: string, answer = 401) => ({
  answer,
  sent: [],
  reports: [{ why, advice: advice && expect.stringContaining(advice) }],
});

const unreadable = (why: string) => ({
  answer: 200,
  sent: [{ type: "todoke.unreadable_webhook", data: { why: expect.stringContaining(why) } }],
});

test.each<[RegExp, string, object | undefined]>([
  [/cannot replace the signature/, "stripe", { token }],
  [/cannot replace the signature/, "gitlab", { token, provider: "standard" }],
  [
    /cannot replace the signature/,
    "shop",
    { token, provider: { ...own, encoding: "hex", signed() {} } },
  ],
  [/remove the option secret/, "payjp", { secret: token }],
  [/remove the option secret/, "gitlab", { secret: token, token }],
  [/signing token, set the option provider to "standard"/, "gitlab", { secret: "whsec_a2V5" }],
  [/remove the option secret/, "shop", { secret: token, provider: own }],
  [/no token/, "payjp", undefined],
  [/no token/, "payjp", { token: " \n" }],
  [/no token/, "payjp", { token: [] }],
  [/no token/, "payjp", { token: [token, ""] }],
  [/printable ASCII/, "gitlab", { token: "hanako\n2" }],
  [/printable ASCII/, "gitlab", { token: "hanako\u200b" }],
  [/as tokenHeader/, "shop", { token, provider: { ...own, tokenHeader: "X-Key: hanako" } }],
  [/as tokenHeader/, "shop", { token, provider: { tokenHeader: "x-key" } }],
])("refuses the options with %s: %s %j", (why, name, options) => {
  // As an app without types could pass them.
  const create = () => toEndpoint(name, options as EndpointOptions);
  expect(create).toThrow(why);
  expect(create).not.toThrow("hanako");
});

test("a signed webhook accepts no token, whatever its name and its other options are", async () => {
  const options = { provider: "standard", secret: token, token } as const;
  expect(await deliver(toEndpoint("gitlab", options), post({ "x-gitlab-token": token }))).toEqual(
    refused("wrong_provider", '"gitlab"'),
  );
});

describe.each([
  ["payjp", "X-Payjp-Webhook-Token", undefined],
  ["gitlab", "X-Gitlab-Token", undefined],
  ["shop", "x-key", own],
])("%s", (name, header, provider) => {
  const accepting = (...tokens: string[]) => toEndpoint(name, { token: tokens, provider });
  const endpoint = accepting(token);
  const sending = (value: string, body?: string | object) =>
    post({ [header]: value, "Idempotency-Key": "1" }, body);
  const accepted = {
    answer: 200,
    sent: [{ id: `${name}/1`, type: `${name}.paid`, data: event }],
    reports: [],
  };

  test("accepts each token of a list, and no text that is nearly one", async () => {
    const anyToken = fc.string({ minLength: 1 }).map((text) => `<hanako${text}>`);
    await fc.assert(
      fc.asyncProperty(anyToken, fc.nat(), async (right, number) => {
        const rotating = accepting(token, right);
        for (const one of [token, right])
          expect(await deliver(rotating, sending(one))).toEqual(accepted);
        const start = right.slice(0, number % right.length);
        for (const wrong of [start, `${right}x`, right.toUpperCase(), `a guess, ${right}`, ","]) {
          expect(await deliver(rotating, sending(wrong))).toEqual(refused("wrong_token"));
        }
      }),
      { seed: 1, numRuns: 30 },
    );
  });

  test("headers that a proxy has repeated give the same message", async () => {
    const request = post({ [header]: `${token}, ${token}`, "idempotency-key": "1, 1" });
    expect(await deliver(endpoint, request)).toEqual(accepted);
  });

  test("pasted white space does not count, and quotes are named", async () => {
    expect(await deliver(accepting(` ${token}\r\n`), sending(token))).toEqual(accepted);
    expect(await deliver(accepting("old", `"${token}"`), sending(token))).toEqual(
      refused("wrong_token", "Token 2 of the list is in quotes"),
    );
  });

  test("tells a scanner from an empty token, and from another provider", async () => {
    expect(await deliver(endpoint, post({}))).toEqual(refused("no_token"));
    expect(await deliver(endpoint, sending(""))).toEqual(refused("wrong_token"));
    expect(await deliver(endpoint, post({ "stripe-signature": token }))).toEqual(
      refused("wrong_provider", '"stripe"'),
    );
  });

  test("keeps what is unreadable or too large for SQS, and refuses over 6 MiB", async () => {
    const ofSize = (bytes: number) => sending(token, { ...event, filler: "x".repeat(bytes) });
    expect(await deliver(endpoint, sending(token, "a=1"))).toMatchObject(
      unreadable("not a JSON object"),
    );
    expect(await deliver(endpoint, ofSize(4 * MIB))).toMatchObject(unreadable("too large for SQS"));
    expect(await deliver(endpoint, ofSize(6 * MIB))).toEqual(refused("too_large", undefined, 413));
  });

  test.each(["", "[object Object]"])(
    "does not answer 200 if the route passes %j for the body",
    async (body) => {
      expect(await deliver(endpoint, sending(token, body))).toEqual(
        refused("body_read", "Pass its bytes", 500),
      );
    },
  );

  test("reports a body that was already read, but not a scanner's", async () => {
    const [real, scan] = [sending(token), post({})];
    await Promise.all([real.text(), scan.text()]);
    const answer = expect.stringContaining("cannot read the events");
    expect(await deliver(endpoint, real)).toMatchObject({
      answer,
      reports: [{ why: "body_read" }],
    });
    expect(await deliver(endpoint, scan)).toMatchObject({ answer, reports: [] });
  });
});

test("a token of any length is compared in constant time, before the body is read", async () => {
  const compare = vi.spyOn(crypto, "timingSafeEqual").mockReturnValue(false);
  syncBuiltinESMExports();
  onTestFinished(() => {
    compare.mockRestore();
    syncBuiltinESMExports();
  });
  for (const given of ["a", token, "a".repeat(500)]) {
    compare.mockClear();
    const request = post({ "x-gitlab-token": given });
    expect(await deliver(toEndpoint("gitlab", { token }), request)).toEqual(refused("wrong_token"));
    expect(compare.mock.calls.flat().map((bytes) => bytes.byteLength)).toEqual([32, 32, 32, 32]);
    expect(request.bodyUsed).toBe(false);
  }
});

test.each([
  ["payjp", "sk_live_hanako", "The token is an API key"],
  ["gitlab", "glpat-hanako", "field Secret token"],
])("%s names the wrong form of %s", async (name, wrong, advice) => {
  const request = post({ "x-gitlab-token": token, "x-payjp-webhook-token": token });
  expect(await deliver(toEndpoint(name, { token: wrong }), request)).toEqual(
    refused("wrong_token", advice),
  );
});

test("PAY.JP's payload lacks what changes between retries", async () => {
  const data = { ...event, data: { updated_at: "of the payment" } };
  const request = post(
    { "x-payjp-webhook-token": token },
    { ...data, pending_webhooks: 2, updated_at: "of the event" },
  );
  const { sent } = await deliver(toEndpoint("payjp", { token }), request);
  expect(sent).toEqual([{ id: "payjp/1", type: "payjp.paid", data }]);
});

test.each([
  [{ object_kind: "push", event_name: "other" }, "gitlab.push"],
  [{ event_name: "user_add_to_group" }, "gitlab.user_add_to_group"],
  [{}, "gitlab/untyped"],
])("GitLab's %j has the type %s, and never a UUID header as its id", async (data, type) => {
  const gitlab = toEndpoint("gitlab", { token });
  const headers = {
    "x-gitlab-token": token,
    "x-gitlab-event-uuid": "E",
    "x-gitlab-webhook-uuid": "W",
  };
  const { sent } = await deliver(gitlab, post({ ...headers, "idempotency-key": "K" }, data));
  expect(sent).toEqual([{ id: "gitlab/K", type, data }]);
  expect(await deliver(gitlab, post(headers, data))).toMatchObject(unreadable("GitLab 17.4"));
});

test("a decimal with 17 digits stays a number", async () => {
  const data = { ...event, longitude: Math.fround(139.7128) };
  const endpoint = toEndpoint("own", { token, provider: own });
  expect((await deliver(endpoint, post({ "x-key": token }, data))).sent).toMatchObject([{ data }]);
});
