// What a test does with one component of a local system.
import { createRequire } from "node:module";
import { parseEnv } from "node:util";
import { allPages, createApi } from "./api.ts";
import type { App } from "./app.ts";
import { createAws } from "./aws.ts";
import type { Fields, Json } from "./frozen.ts";
import { logOf } from "./log.ts";
import { createProcess, type SystemProcess } from "./process.ts";
import { until } from "./until.ts";

/** With these flags of `start`, `query` finds the database. */
export const WITH_DATABASE = ["--migrate", "printenv DATABASE_URL > database-url"];

export const event = (type: string, data: Fields) => ({ type, data });

export type System = ReturnType<typeof connect>;

/** It runs after `start`. @param state the state folder, inside the app */
export const createSystem = (app: App, state = "state"): System =>
  connect(createProcess(app, state));

/** @param address of the component's dashboard */
export function connect(running: SystemProcess, address = running.address) {
  const { app, state } = running;
  const api = createApi(address, running.tokenOf);
  const aws = createAws(running.port);
  const { get, post } = api;
  const log = () => logOf(app, state);
  const databaseUrl = () => app.read("database-url").trim();
  const variables = (): Fields => parseEnv(app.read(state, "local.env"));
  const eventOf = (event_id: string) =>
    get("/events/{event_id}", { path: { event_id }, orProblem: "not_found" });
  const letters = async (query?: Fields) =>
    (await get("/dead-letters/list", { query: { limit: 100, ...query } })).items;
  /** The alerts that the sweeper has logged, as JSON. */
  const alerts = () =>
    log().flatMap(({ service, alert }) =>
      service === "sweeper" && alert ? JSON.stringify(alert) : [],
    );

  return {
    ...running,
    ...api,
    ...aws,
    address,
    log,
    variables,
    eventOf,
    letters,
    alertsNaming: (text: string) => alerts().filter((one) => one.includes(text)),
    causesOf: async (code: string) =>
      (await get("/overview")).causes.filter((one) => one.code === code),
    change: (body: object) => api.call("PUT /api/v1/sandbox", { body }),
    send: (...bodies: unknown[]) =>
      post("/sandbox/messages", {
        messages: bodies.map((one) => (typeof one === "string" ? one : JSON.stringify(one))),
      }),
    /** All that the search for personal data finds. */
    search: (value: string) => allPages((next) => post("/erase/search", { value, ...next })),
    recover: (...args: string[]) =>
      app.todoke(["recover", ...args], { env: { ...variables(), DATABASE_URL: databaseUrl() } }),

    /** Moves the clock until there is an answer. Each move runs the sweeper. */
    afterSweeps: (what: string, ask: () => Json): Promise<Json> =>
      until(what, async () => {
        const answer = await ask();
        if (!answer) await post("/sandbox/clock", { seconds: 60 });
        return answer;
      }),
    /** Waits until the event has this state. @returns its notification, with the body parsed */
    async reaches(id: string, wanted: string) {
      const { payload } = await until(
        `${id} is ${wanted}`,
        () => eventOf(id),
        (one) => one.event?.state.replace("stale", "pending") === wanted,
      );
      return (
        payload?.notification?.body && {
          ...payload.notification,
          body: JSON.parse(payload.notification.body),
        }
      );
    },
    /** Waits for an open dead letter, or an undelivered notification. */
    letterOf: (id: string, kind = "dead_letter") =>
      until(`${id} is ${kind}`, async () =>
        (await letters({ kind })).find((one) => one.event_id === id),
      ),
    /** Waits for a line of the log with these fields. */
    isLogged: (wanted: Fields) =>
      until(`the log has ${JSON.stringify(wanted)}`, () =>
        log().find((line) => Object.keys(wanted).every((name) => line[name] === wanted[name])),
      ),
    /** Waits for the first final result of this event in the log. */
    resultOf: (service: string, id: string) =>
      until(`${service} has ${id}`, () =>
        log().find(
          (line) =>
            line.service === service &&
            line.event_id === id &&
            line.outcome &&
            line.outcome !== "given-back",
        ),
      ),

    /** A row of the table Rows, with plain values. */
    async rowOf(pk: string) {
      const { Item } = await aws.dynamodb("GetItem", {
        TableName: "Rows",
        Key: { pk: { S: pk } },
        ConsistentRead: true,
      });
      return (
        Item &&
        Object.fromEntries(
          Object.entries<Json>(Item).map(([name, { S, N }]) => [name, S ?? Number(N)]),
        )
      );
    },
    async query(sql: string): Promise<Json[]> {
      const { Client } = createRequire(app.path("package.json"))("pg");
      const database = new Client({ connectionString: databaseUrl() });
      await database.connect();
      return (await database.query(sql).finally(() => database.end())).rows;
    },
  };
}
