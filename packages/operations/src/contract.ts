// The schemas of all requests and responses of the API. A field has the name of its column, from
// the table to the screen. A missing value is left out, never null.

export type { KnownReason, OwnTextReason, UndeliveredReason } from "@todoke/core/base/reasons";
export type { LostWorkCode } from "@todoke/core/diagnostics/warning-table";
export * from "./contract/activity.ts";
export * from "./contract/chain.ts";
export * from "./contract/committed-rows.ts";
export * from "./contract/common.ts";
export * from "./contract/dead-letters.ts";
export * from "./contract/erasing.ts";
export * from "./contract/event-detail.ts";
export * from "./contract/events.ts";
export * from "./contract/job-preview.ts";
export * from "./contract/jobs.ts";
export * from "./contract/lost-work.ts";
export * from "./contract/overview-query.ts";
export * from "./contract/problems.ts";
export * from "./contract/replay.ts";
export * from "./contract/retrying.ts";
export * from "./contract/sandbox.ts";
export * from "./contract/search.ts";
export * from "./contract/status.ts";
export * from "./contract/sweeper.ts";
export * from "./contract/timers.ts";
export * from "./contract/type-figures.ts";
