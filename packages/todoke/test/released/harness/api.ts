// Calls today's API as a program that was written for the last release.
import { expect } from "vitest";
import { answerFaults } from "./answers.ts";
import { contractLosses } from "./contract.ts";
import { type Fields, frozenJson, type Json, lastRelease } from "./frozen.ts";

export interface CallOptions {
  /** The values for the braces of the route. */
  readonly path?: Fields | undefined;
  readonly query?: Fields | undefined;
  readonly body?: object;
  readonly headers?: Record<string, string>;
  /** By default `admin`. With an empty text, it sends no token. */
  readonly role?: string | undefined;
  /** The code of the problem that it must answer with. */
  readonly problem?: string;
  /** The code of a problem that it may answer with. */
  readonly orProblem?: string;
}

export type Answer = Fields &
  Record<"items" | "causes" | "checks" | "letters" | "outcomes" | "timeline" | "history", Json[]>;

export function createApi(address: () => string, tokenOf: (role: string) => string) {
  const released = frozenJson(lastRelease, "openapi.json");

  /** Calls a route, and checks the answer against the release's schema. */
  async function call(route: string, options: CallOptions = {}): Promise<Answer> {
    const { path = {}, query = {}, body, headers, role = "admin", problem, orProblem } = options;
    const [method = "", template = ""] = route.split(" ");
    const operation = released.paths[template]?.[method.toLowerCase()];
    expect(operation, `${route} in ${lastRelease}`).toBeDefined();
    const url = new URL(
      template.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(path[name])),
      address(),
    );
    url.search = String(new URLSearchParams(query));
    const token = role && tokenOf(role);
    const response = await fetch(url, {
      method,
      headers: {
        // On a busy machine, the server can close an idle connection just as it is used again.
        connection: "close",
        ...(token && { "x-ops-token": token }),
        ...(body && { "content-type": "application/json" }),
        ...headers,
      },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    const answer = JSON.parse(text);
    const shown = `${method} ${url.pathname}${url.search}: ${response.status} ${text.slice(0, 300)}`;
    if (problem !== undefined) {
      expect(answer.code, shown).toBe(problem);
    } else if (orProblem === undefined || answer.code !== orProblem) {
      expect(response.ok, shown).toBe(true);
      const { schema } = operation.responses["200"].content["application/json"];
      expect(answerFaults(released, answer, schema, "answer"), shown).toEqual([]);
    }
    return answer;
  }
  const get = (route: string, options?: CallOptions) => call(`GET /api/v1${route}`, options);
  const openapi = async (): Promise<Json> => (await fetch(`${address()}/api/openapi.json`)).json();

  return {
    call,
    get,
    openapi,
    post: (route: string, body: object, options?: CallOptions) =>
      call(`POST /api/v1${route}`, { body, ...options }),
    /** The items of every page. */
    listAll: (route: string, query?: Fields) =>
      allPages((next) => get(route, { query: { limit: 200, ...query, ...next } })),
    /** What today's OpenAPI document lacks of the release's. */
    losses: async () => contractLosses(released, await openapi()),
  };
}

export async function allPages(read: (next: Fields) => Promise<Answer>): Promise<Json[]> {
  let page = await read({});
  const items = [...page.items];
  while (page.next_cursor !== undefined) {
    page = await read({ cursor: page.next_cursor });
    items.push(...page.items);
  }
  return items;
}
