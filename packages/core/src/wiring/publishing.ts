import { createBacklog } from "../publishing/backlog.ts";
import type { Sweeper } from "../sweeper/round.ts";
import { createSweepRuns } from "../sweeper/runs.ts";
import { type Decorate, type Host, type Publishing, wirePublisher } from "./publisher.ts";

export type { Decorate, Host, Publishing };

/** What the sweeper and the API share: everything that a sweep needs. */
export interface Sweeping extends Publishing, Sweeper {}

export function wirePublishing<FullHost extends Host>(
  host: FullHost,
  decorate: Decorate<"topic" | "backlog"> = (_, real) => real,
): FullHost & Sweeping {
  const backlog = decorate("backlog", createBacklog(host));
  const runs = createSweepRuns(host);
  return { ...wirePublisher(host, backlog, decorate), backlog, runs };
}
