// The filter that every tab of Events has. It is only in the URL, so that links and the back button work.

export interface ListFilter {
  readonly event_type?: string | undefined;
  /** ISO 8601. Each tab says which time of an event it compares. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** Ignores invalid values: a URL may be truncated or typed by hand. */
export function parseListFilter(search: string): ListFilter {
  const params = new URLSearchParams(search);
  // The tab Retrying calls this parameter `type`.
  const type = params.get("event_type") ?? params.get("type");
  return {
    // Not trimmed: a stray space can be why a type is unknown.
    event_type: type?.trim() && type.length <= 200 ? type : undefined,
    from: parseIsoTime(params.get("from")),
    to: parseIsoTime(params.get("to")),
  };
}

function parseIsoTime(text: string | null): string | undefined {
  const at = text && /^\d{4}-\d\d-\d\dT\d\d:\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? undefined : new Date(at).toISOString();
}

/** @returns "?state=stale", or "" if no parameter has a value */
export function toQueryString(parameters: Readonly<Record<string, string | undefined>>): string {
  const entries = Object.entries(parameters).flatMap(([name, value]) =>
    value ? [[name, value]] : [],
  );
  return entries.length > 0 ? `?${new URLSearchParams(entries)}` : "";
}
