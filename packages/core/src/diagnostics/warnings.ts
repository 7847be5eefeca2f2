// The types of warnings about an app's code, and the filter that reports each only once.
// warning-table.ts has their texts.
import { sourceLocation } from "./source-location.ts";
import { WARNING_TEXTS } from "./warning-table.ts";

export type WarningCode = keyof typeof WARNING_TEXTS;

/** A code and the variable parts of its text, such as `{ code: "late_write", step: "load()" }`. */
export type Warning = {
  [Code in WarningCode]: { readonly code: Code } & PartsOf<Code>;
}[WarningCode] & {
  /** An error whose stack gives the file and line, in place of those of the definition. */
  readonly calledAt?: Error;
  /** Set if this warning code usually has an alert, but a correct app can cause this case of it. */
  readonly isOnlyLogged?: boolean;
};

type PartsOf<Code extends WarningCode> = (typeof WARNING_TEXTS)[Code] extends (
  parts: infer Parts,
) => string
  ? Parts
  : never;

/** Reports code that is suspicious but may be intended. */
export type Warn = (warning: Warning) => void;

export function formatWarning(warning: Warning): string {
  // The type `Warning` pairs each code with the parts that its text needs.
  return WARNING_TEXTS[warning.code](warning as never);
}

/** The definition or handler that a warning is about, and the event that it ran for. */
export interface WarningSource {
  readonly type?: string | undefined;
  readonly eventId?: string | undefined;
  readonly definedAt?: Error | undefined;
}

export type Warnings = (warning: Warning, source?: WarningSource) => void;

export interface ReportedWarning {
  readonly code: WarningCode;
  /** With the event type, and the file and line of its definition. */
  readonly text: string;
}

/**
 * A text can name keys that come from payloads, so the number of different texts needs a limit. It
 * applies to each pair of code and event type.
 */
const MAX_WARNINGS_PER_TYPE = 20;

/** Passes each warning on once, with its event type, file and line. */
export function createWarnings(report: (warning: ReportedWarning) => void): Warnings {
  const byType = new Map<string, Set<string>>();
  return (warning, source) => {
    const text = formatWarning(warning);
    const key = `${warning.code} ${source?.type}`;
    const seen = byType.get(key) ?? new Set();
    if (seen.has(text) || seen.size >= MAX_WARNINGS_PER_TYPE) return;
    byType.set(key, seen.add(text));
    const start = source?.type === undefined ? "" : `${source.type}: `;
    report({ code: warning.code, text: start + text + formatWarningLocation(warning, source) });
  };
}

/** @returns ` (at FILE:LINE)`, or "" if that is unknown */
export function formatWarningLocation(warning: Warning, source: WarningSource | undefined): string {
  const location = sourceLocation(warning.calledAt ?? source?.definedAt);
  return location ? ` (at ${location})` : "";
}
