export interface JsonToken {
  readonly text: string;
  /** Undefined for brackets, commas and white space. A `literal` is a number, a boolean or null. */
  readonly kind?: "key" | "string" | "literal";
}

/** Each token becomes an element, so a longer text would slow the page down. */
const MAX_CHARACTERS = 50_000;

/** In valid JSON, whatever is not a string, punctuation or white space is a literal. */
const VALUE = /("[^"\\]*(?:\\.[^"\\]*)*"|[^\s"{}[\],:]+)/;

/** Cuts JSON into its parts, whose texts join to the unchanged input. Other text stays one part. */
export function splitJson(text: string): JsonToken[] {
  if (text.length > MAX_CHARACTERS || !isJson(text)) return [{ text }];
  return text.split(VALUE).map((part, index, parts) => {
    if (index % 2 === 0) return { text: part };
    if (!part.startsWith('"')) return { text: part, kind: "literal" };
    return { text: part, kind: parts[index + 1]?.includes(":") ? "key" : "string" };
  });
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
