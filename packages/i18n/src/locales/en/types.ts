export const words = {
  types: {
    range: "Time range",
    ranges: { hour: "1 hour", day: "24 hours", week: "7 days" },
    order: "Sort by",
    orders: { name: "Name", failures: "Most failures", silence: "Longest quiet" },
    columns: { event_type: "Type", last_recorded_at: "Last recorded", ignored: "Ignored" },
    notStored: "Ignored, not stored",
    byWildcard: (count: string) => `${count} by wildcard`,
    overLimit: (count: string) =>
      `Too many types are ignored. “Type not known” includes ${count} of their events. Choose fewer events at the producer.`,
    silent: "Quiet",
    rough: "About",
    untyped: "Type not known",
    unknown: "Not registered",
    allUnknown: "Unregistered types",
    otherUnknown: "Other unregistered types",
    filter: "Types",
    nothing: "No event types yet",
    since: (from: string) => `Since ${from}, and all open failures`,
    estimates:
      "These counts are an estimate, for example because of a crash or an upgrade in this range.",
    gaps: {
      range: "This range has too many counters. Only its latest part is counted.",
      last_recorded:
        "The sweeper has not read all older counters yet. A quiet type can be missing, or show too early a time.",
      retrying:
        "More events can be retrying than are counted here. The tab Retrying of Events says why.",
      types: "There are more types. These have the most failures and events.",
    },
  },
};
