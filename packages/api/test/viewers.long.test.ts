import { OpenAPIHono, z } from "@hono/zod-openapi";
import { route } from "@todoke/api/route";
import { pass } from "@todoke/local/faults/gateway";
import { createJsonResponse } from "@todoke/local/faults/wire";
import { Health, type Role } from "@todoke/operations/contract";
import { getVisibilityMark, getZodDefinition } from "@todoke/operations/contract/visibility";
import { createAlerter } from "@todoke/sweeper/alerts/alerter";
import { createScheduledOverview } from "@todoke/sweeper/tasks/overview";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";
import { startWorldWithSecrets } from "./viewers-world.ts";

const world = useWorld(startWorldWithSecrets);

const routes = () =>
  world.app.openAPIRegistry.definitions
    .filter((definition) => definition.type === "route")
    .map(({ route: { method, path, responses, "x-role": role } }) => ({
      name: `${method.toUpperCase()} ${path.replace("/api/v1", "").replace(/:(\w+)/g, "{$1}")}`,
      isForViewers: role !== "operator" && role !== "admin",
      answers: Object.values(responses)
        .flatMap((response) => ("content" in response ? Object.values(response.content ?? {}) : []))
        .map((media) => media && "schema" in media && media.schema),
    }));

/** @param isRequired the type of a viewer's answer promises this value */
function faultsOf(
  schema: z.core.$ZodType,
  path: string,
  isForViewers: boolean,
  isRequired = isForViewers,
): string[] {
  const definition = getZodDefinition(schema);
  const mark = getVisibilityMark(schema);
  if (mark?.kind === "payload" && isRequired && definition.type !== "optional")
    return [`${path} is payload, so it must be optional`];
  const isShown = isForViewers && mark?.kind !== "payload";
  switch (definition.type) {
    case "optional":
      return faultsOf(definition.innerType, path, isShown, false);
    case "array":
      return faultsOf(definition.element, `${path}[]`, isShown, false);
    case "union":
      return definition.options.flatMap((option) => faultsOf(option, path, isShown));
    case "object":
      return Object.entries(definition.shape).flatMap(([name, field]) =>
        faultsOf(field, `${path}.${name}`, isShown),
      );
    case "number":
    case "boolean":
    case "enum":
    case "literal":
      return [];
    default:
      return mark ? [] : [`${path} needs a mark of operations/src/contract/visibility.ts`];
  }
}

test("every text of every answer has a mark", () => {
  const faults = routes().flatMap(({ name, answers, isForViewers }) =>
    answers.flatMap((schema) =>
      schema instanceof z.ZodType
        ? faultsOf(schema, `${name}: answer`, isForViewers)
        : `${name} has no schema`,
    ),
  );
  expect(faults).toEqual([]);
});

test("no route can answer without the marks", async () => {
  const served = world.app.routes
    .filter(({ path }) => path.startsWith("/api/v1"))
    .map(({ method, path }) => `${method} ${path}`);
  expect(new Set(served).size).toBe(routes().length);

  const app = new OpenAPIHono();
  app.onError((error, http) => http.text(error.message, 500));
  app.openapi(route("get", "/raw", "public", "Answer by hand", Health), (http) =>
    // @ts-expect-error The compiler refuses this answer too.
    http.text("hush"),
  );
  expect(await (await app.request("/raw")).text()).toMatch(/^A route must answer with http.json/);
});

/** Each route that a viewer may call, and the secrets that an operator gets from it. */
const SECRETS = {
  "GET /healthz": "",
  "GET /readyz": "",
  "GET /me": "",
  "GET /overview": "app group handler lambda load log slack sns sql start type wait",
  "GET /metrics": "",
  "GET /subscribers": "handler",
  "GET /consumer": "lambda",
  "GET /system/checks": "",
  "GET /search?text=event-sent": "app body group handler load sql wait",
  "GET /search/events?text=event": "sns",
  "GET /search/dead-letters?text=event": "app handler wait",
  "GET /events": "sns",
  "GET /events?limit=1": "sns",
  "GET /events?include=undelivered": "sns",
  "GET /event-count": "",
  "GET /event-summary": "",
  "GET /event-expiry": "",
  "GET /event-types": "",
  "GET /events/{event_id}": "app body group handler key log row sns timer",
  "GET /events/{event_id}/deliveries": "handler",
  "GET /events/{event_id}/chain": "",
  "GET /events/{event_id}/retrying": "group handler load sql wait",
  "GET /retrying": "group handler load sql wait",
  "GET /dead-letters": "",
  "GET /dead-letters/groups": "app type wait",
  "GET /dead-letters/groups?kind=undelivered": "handler",
  "GET /dead-letters/list": "app guess ownid type wait",
  "GET /dead-letters/list?kind=undelivered": "handler",
  "GET /dead-letters/{message_id}": "app attribute body guess handler name ownid type wait",
  "GET /dead-letters/{message_id}/chain": "",
  "GET /jobs": "job",
  "GET /jobs/{job_id}": "guess job ownid type",
  "GET /jobs/{job_id}/results": "guess job ownid type",
  "GET /replay-count?subscriber=Mailer": "",
  "GET /type-figures": "type",
  "GET /sweeper": "sns",
  "GET /sweeper/runs": "sns",
  "GET /sweeper/run-count": "",
  "GET /sweeper/timers": "",
  "GET /search/timers?text=e": "",
  "GET /activity": "job",
};

function secretsIn(value: unknown): string {
  const text = JSON.stringify(value, (name, field) =>
    name === "next_cursor" ? `${field} ${Buffer.from(field, "base64url")}` : field,
  );
  return [...new Set(text.match(/(?<=hush)[a-z]+/gi))].toSorted().join(" ");
}

/** Sends the request once for each id that fits its path. */
function askAll(request: string, as: Role) {
  const [parameter = ""] = /\{\w+\}/.exec(request) ?? [];
  const requests = world.ids[parameter]?.map((id) => request.replace(parameter, id)) ?? [request];
  return Promise.all(
    requests.map(async (one) => {
      const { status, body } = await world.ask(one, { as, api: world.app });
      expect(status, one).toBe(200);
      return body;
    }),
  );
}

test("the table of secrets has every route that a viewer may call", () => {
  const listed = Object.keys(SECRETS).map((request) => request.split("?")[0]);
  const open = routes().filter(({ isForViewers }) => isForViewers);
  expect(new Set(listed)).toEqual(new Set(open.map(({ name }) => name)));
});

test.each(Object.entries(SECRETS))("%s shows a viewer no secret", async (request, secrets) => {
  // The operator asks first, so that a cache holds the secrets.
  expect(secretsIn(await askAll(request, "operator"))).toBe(secrets);
  expect(secretsIn(await askAll(request, "viewer"))).toBe("");
});

test.each([
  ["/search?text=hushkey", "events"],
  ["/search?text=hushguess", "letters"],
  ["/search/events?text=hushbody", "items"],
  ["/search/dead-letters?text=hushbody", "items"],
  ["/search/dead-letters?text=hushownid", "items"],
  ["/dead-letters/list?event_type=hushtype", "items"],
  ["/dead-letters/groups?event_type=hushtype", "items"],
])("%s does not confirm a viewer's guess", async (path, list) => {
  expect((await world.get(path, "operator"))[list]).not.toHaveLength(0);
  expect((await world.get(path, "viewer"))[list]).toEqual([]);
});

test("a problem has no secret", async () => {
  const denied = createJsonResponse(400, { __type: "ThrottlingException", message: "hushaws" });
  onTestFinished(
    world.gateway.onCall(async ({ phase }) =>
      phase === "request" ? { kind: "answer", answer: denied } : pass,
    ),
  );
  const { status, body } = await world.ask("GET /jobs", { as: "viewer" });
  expect([status, secretsIn(body)]).toEqual([503, ""]);
  expect(secretsIn(world.log.at(-1))).toBe("aws");
});

test("no alert has a secret", async () => {
  const messages: unknown[] = [];
  const read = createScheduledOverview(world.context);
  const alert = createAlerter(
    { name: "shop" },
    async (one) => void messages.push(one),
    world.owner,
  );
  // Two runs must see a problem, and one run sends five alerts.
  for (let run = 0; run < 4; run++) {
    world.time.ahead += 60_000;
    const reading = await read();
    expect(secretsIn(reading.overview)).toBe("");
    await alert(reading, () => 50_000);
  }
  expect(secretsIn(messages)).toBe("");
  for (const rest of ["KMSDisabled", "write() failed: TypeError", "Mailer"]) {
    expect(JSON.stringify(messages)).toContain(rest);
  }
});

test("viewers do not learn that an id from a body is recorded", async () => {
  await world.process(buildOrder("hushownid"));
  const read = async (as: Role) =>
    (await world.get("/dead-letters/list?reason=schema_failed", as)).items[0];
  expect(await read("operator")).toMatchObject({ state: "pending", recorded: "meanwhile" });
  const { event_id, state, recorded } = await read("viewer");
  expect([event_id, state, recorded]).toEqual([undefined, undefined, undefined]);
});
