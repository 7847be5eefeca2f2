// The callers of this release's function URL.

import { expect } from "vitest";
import { signed } from "../0.4/producers.ts";
import type { Json } from "../harness/frozen.ts";
import { event, type System } from "../harness/system.ts";

/** Copies the receipts, as the manual says for a move to another table. */
export const copyRows = ({ query }: System) =>
  query("insert into todoke_receipts table other.todoke_receipts on conflict do nothing");

/** The address of the function Hooks. Its port is not fixed, so it is read from the output of the start. */
function routeOf({ printed }: System) {
  const [address] = /http:\/\/127\.0\.0\.1:\d+\/(?=.*\bHooks\b)/.exec(printed()) ?? [];
  if (address === undefined) throw new Error("the start prints no address for Hooks");
  return address;
}

/** @param request.path the webhook's name, if it is not `name`. That says how the request is signed. */
export async function deliver(club: System, request: Json, status = 200) {
  const path = request.path ?? request.name;
  expect(
    await fetch(routeOf(club) + path, signed(request)),
    `${path} ${JSON.stringify(request.body).slice(0, 50)}`,
  ).toMatchObject({ status });
}

export const stripe = (id: string, type: string) => ({
  ...event(`stripe.${type}`, {}),
  id: `stripe/${id}`,
});
export const payout = (more?: object) => ({
  name: "stripe",
  path: "payouts",
  body: { id: "evt_payout", type: "paid" },
  ...more,
});

const attributes = {
  "X-Shopify-Event-Id": "E-1",
  "X-Shopify-Triggered-At": "2026-01-01T00:00:00Z",
  "X-Shopify-Test": "true",
};
const shop = {
  "shopify-webhook-id": "S-1",
  "shopify-topic": "orders/paid",
  "shopify-shop-domain": "shop.example",
};
const github = {
  "content-type": "application/x-www-form-urlencoded",
  "x-github-delivery": "G-1",
  "x-github-event": "push",
};
const limited = {
  type: "app_rate_limited",
  api_app_id: "A1",
  team_id: "T1",
  minute_rate_limited: 60,
};
const svix = (id: string, body: Json) => ({
  name: "clerk",
  body,
  headers: { "svix-id": id },
  id: `clerk/${id}`,
  event: { event_type: "clerk.user.created", data: body },
});

/** The requests that 0.4 could not read, or only in part. Each has the id and the notification of its event. */
export const deliveries = [
  {
    name: "github",
    body: `payload=${encodeURIComponent('{"ref":"が"}')}`,
    headers: github,
    id: "github/G-1",
    event: { event_type: "github.push", data: { ref: "が" } },
  },
  {
    name: "shopify",
    body: { id: 5 },
    headers: { ...shop, ...attributes },
    id: "shopify/S-1",
    event: { event_type: "shopify.orders/paid", source: "shop.example", attributes },
  },
  {
    name: "slack",
    body: limited,
    id: "slack/app_rate_limited/A1/T1/60",
    event: { event_type: "slack.app_rate_limited", data: limited },
  },
  svix("msg_1", { event_type: "user.created" }),
  svix("msg_2", { eventType: "user.created" }),
];
