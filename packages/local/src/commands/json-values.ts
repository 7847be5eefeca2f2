import { parseJson } from "@todoke/core/base/json";

/** Where a JSON value is in a text. */
export interface Span {
  readonly start: number;
  end: number;
  /** Set for an array. */
  readonly elements?: Span[];
  /** Set for an object at the top, or directly inside another value at the top. */
  readonly fields?: { readonly name: string; readonly value: Span }[];
}

export interface JsonFault {
  readonly cause: string;
  readonly offset: number;
  /** Where the top-level value starts that contains the fault. */
  readonly valueStart: number;
}

const STRING = /"[^"\\\r\n]*(?:\\.[^"\\\r\n]*)*"/y;
const SCALAR = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const SPACE = /[ \t\r\n]*/y;
/** Between top-level values. `\s` includes the byte order marks of files that were joined. */
const SEPARATOR = /[\s,]*/y;

/**
 * Finds the JSON values that follow each other in a text, or the first syntax error. `JSON.parse`
 * cannot do this: it reads one value, drops its text, and gives no position for most errors.
 */
export function findJsonValues(text: string): readonly Span[] | JsonFault {
  const values: Span[] = [];
  /** The enclosing objects and arrays. A list, because recursion would limit the depth. */
  const open: Span[] = [];
  let offset = 0;
  const take = (pattern: RegExp): boolean => {
    pattern.lastIndex = offset;
    const matches = pattern.test(text);
    if (matches) offset = pattern.lastIndex;
    return matches;
  };
  /**
   * Consumes one punctuation mark. Without a match the offset stays, so that a missing mark is
   * reported in the line that lacks it.
   */
  const takeMark = (mark: string): boolean => {
    const before = offset;
    take(SPACE);
    offset = text[offset] === mark ? offset + 1 : before;
    return offset !== before;
  };
  const takeString = (): boolean => {
    const before = offset;
    if (take(STRING) && parseJson(text.slice(before, offset)) === undefined) offset = before;
    return offset !== before;
  };
  const createFault = (expected: string): JsonFault => {
    const next = /^.{0,20}/u.exec(text.slice(offset, offset + 40))?.[0].trim();
    const cause = `expected ${expected} but found ${next ? JSON.stringify(next) : "the end of the line"}`;
    return { cause, offset, valueStart: open[0]?.start ?? offset };
  };
  const describeExpected = (other: string) =>
    text[offset] === '"' ? "a string with a closing quote, valid escapes and no tabs" : other;

  // Each pass either closes the innermost object or array, or reads the next value, with the comma
  // and the field name before it.
  for (;;) {
    const parent = open.at(-1);
    let name = "";
    if (parent === undefined) {
      take(SEPARATOR);
      if (offset === text.length) return values;
    } else {
      const closing = parent.elements ? "]" : "}";
      if (takeMark(closing)) {
        parent.end = offset;
        open.pop();
        continue;
      }
      // Each member but the first needs a comma before it.
      if (offset > parent.start + 1 && !takeMark(",")) return createFault(`"," or "${closing}"`);
      take(SPACE);
      if (!parent.elements) {
        const nameStart = offset;
        if (!takeString()) return createFault(describeExpected("a name in double quotes"));
        if (parent.fields) name = JSON.parse(text.slice(nameStart, offset));
        if (!takeMark(":")) return createFault('":"');
        take(SPACE);
      }
    }
    const span: Span = {
      start: offset,
      end: offset,
      ...(text[offset] === "[" && { elements: [] }),
      ...(text[offset] === "{" && open.length < 2 && { fields: [] }),
    };
    if (take(/[{[]/y)) open.push(span);
    else if (takeString() || take(SCALAR)) span.end = offset;
    else return createFault(describeExpected("a value"));
    (parent ? parent.elements : values)?.push(span);
    parent?.fields?.push({ name, value: span });
  }
}
