import { sourceLocation } from "./source-location.ts";

/** Reports code that is suspicious but may be intended. docs/warnings.md lists the cases. */
export type Warn = (text: string) => void;

/** The definition or handler that a warning is about. */
export interface WarningSource {
  readonly type: string;
  readonly definedAt?: Error | undefined;
}

export type Warnings = (text: string, source?: WarningSource) => void;

/** A text can name keys that come from payloads, so their number needs a limit. */
const MAX_WARNINGS_PER_TYPE = 20;

/** Passes each warning on once, with its event type, file and line. */
export function createWarnings(report: Warn): Warnings {
  const byType = new Map<string | undefined, Set<string>>();
  return (text, source) => {
    const seen = byType.get(source?.type) ?? new Set();
    if (seen.has(text) || seen.size >= MAX_WARNINGS_PER_TYPE) return;
    byType.set(source?.type, seen.add(text));
    const location = sourceLocation(source?.definedAt);
    report(`${source ? `${source.type}: ` : ""}${text}${location ? ` (at ${location})` : ""}`);
  };
}
