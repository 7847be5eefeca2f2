/** The names of the guarantees, as in docs/guarantees.md. Add new ones at the end: see result-json.ts. */
export const guarantees = [
  "one effect",
  "atomic",
  "no loss",
  "no ghosts",
  "identical notifications",
  "sent means acknowledged",
  "one direction",
  "pending never expires",
  "always findable",
  "few duplicates",
  "isolation",
  "audit",
  "nothing changes silently",
  "outages are not the event's fault",
  "valid events are accepted",
  "payloads expire",
  "independent of the batch",
  "no stale decision",
  "sent with the commit",
  "nothing is dropped on a guess",
  "timers",
  "safe by default",
  "steps of a subscriber",
] as const;

export type Guarantee = (typeof guarantees)[number];

export interface Violation {
  readonly guarantee: Guarantee;
  /** What was observed. */
  readonly text: string;
}

export const describeViolation = ({ guarantee, text }: Violation): string =>
  `"${guarantee}" is broken: ${text}`;

/** Turns each count above zero into a violation. */
export const toViolations = (
  counts: readonly (readonly [Guarantee, count: number, what: string])[],
): readonly Violation[] =>
  counts.flatMap(([guarantee, count, description]) =>
    count > 0 ? { guarantee, text: `${count} ${description}` } : [],
  );
