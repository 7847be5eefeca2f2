import { isTypingError } from "@todoke/core/base/unknown-names";
import { expect, test } from "vitest";
import {
  findComponentFault,
  findSubscriberFault,
  knownNames,
  listComponentWarnings,
  listSubscriberWarnings,
} from "./mistakes.ts";

const handler = "src/consumer.handler";

test("one error names every misspelled argument, and none of them gets a warning too", () => {
  const args = { consumer: handler, fifi: true, oncall: [], dashboard: { readonly: true } };
  expect(findComponentFault(args)).toBe(
    "unknown arguments fifi (did you mean fifo?), oncall (did you mean onCall?), " +
      "dashboard.readonly (did you mean readOnly?). They would have no effect, so correct them or remove them.",
  );
  expect(listComponentWarnings(args)).toEqual([]);
});

test.each([
  [{ colour: "red" }, "colour."],
  [{ link: [] }, "link (it belongs in consumer: { handler, … })"],
  [{ consumer: undefined, consumr: handler }, "consumr (did you mean consumer?)"],
  [{ dashboard: { jwt: { issuers: "a" } } }, "dashboard.jwt.issuers (did you mean issuer?)"],
  [{ dashboard: { router: { domian: "a" } } }, "dashboard.router.domian (did you mean domain?)"],
  [{ alerts: { lang: "ja" } }, "alerts.lang (did you mean language?)"],
  [{ transform: { table: {} } }, "transform.table"],
  [{ consumer: { handler, memroy: "1 GB" } }, "consumer.memroy (did you mean memory?)"],
  [{ consumer: { handler, nodeJS: {} } }, "consumer.nodeJS (did you mean nodejs?)"],
  [{ transform: { api: { nodejs: { instal: [] } } } }, "transform.api.nodejs.instal"],
])("new Todoke refuses %j", (args, description) => {
  expect(findComponentFault({ consumer: handler, ...args })).toContain(
    `unknown argument ${description}`,
  );
});

test.each([["shop-MailQueue"], [[{ name: "shop-MailQueue" }]]])(
  "remove: %j is refused",
  (remove) => {
    expect(findComponentFault({ consumer: handler, remove })).toContain("must be a list of names");
  },
);

test.each([
  [{ type: ["paid"] }, "type (did you mean types?)"],
  [{ links: [] }, "links (did you mean link?)"],
  [{ transform: { queu: {} } }, "transform.queu (did you mean queue?)"],
])("subscribe refuses %j", (args, description) => {
  expect(findSubscriberFault({ handler, ...args })).toContain(`unknown argument ${description}`);
});

test.each(["timeout", "url", "roleArn", "logGroup", "runtimeManagement", "tracing"])(
  "%s, which SST has or could get, only gives the consumer a warning",
  (name) => {
    const args = { consumer: { handler, [name]: "a" } };
    expect(findComponentFault(args)).toBeUndefined();
    expect(listComponentWarnings(args)).toEqual([expect.stringContaining(`consumer.${name}`)]);
  },
);

test("SST's other arguments of a route and of a subscriber only get a warning", () => {
  const router = { path: "/a", readTimeout: "9 seconds", keepAliveTimeout: "9 seconds" };
  expect(findComponentFault({ consumer: handler, dashboard: { router } })).toBeUndefined();
  expect(findSubscriberFault({ handler, url: true })).toBeUndefined();
  expect(listSubscriberWarnings({ handler, url: true })).toEqual(["unknown argument url"]);
});

// The compiler checks that these lists have every argument of the installed SST.
test.each([
  ["a function", { ...knownNames.function, ...knownNames.subscriber }],
  ["nodejs", knownNames.nodejs],
  ["a function's transform", knownNames.subscriberTransform],
])("no argument of %s would be refused if SST had only just added it", (_, known) => {
  const names = Object.keys(known);
  const refused = names.filter((name, index) => isTypingError(name, names.toSpliced(index, 1)));
  expect(refused).toEqual([]);
});
