import { Tokenizer, TokenParser, TokenType } from "@streamparser/json";
import { codePoint } from "@todoke/core/base/text";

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

/**
 * The library counts bytes, and a span counts characters. So the library gets this mark in place of
 * each character that is not ASCII. Like those, it is valid only in a string.
 */
const MASK = "?";

/**
 * Finds the JSON values that follow each other in a text, or the first syntax error. It returns their
 * places and not their values, so that callers can keep each digit and escape.
 */
export function findJsonValues(text: string): readonly Span[] | JsonFault {
  const values: Span[] = [];
  /** The enclosing objects and arrays. */
  const open: Span[] = [];
  /** Where the last token starts that the parser has accepted. */
  let lastToken: number | undefined;
  /** The name before the last colon. */
  let name = "";

  function add(span: Span): Span {
    const parent = open.at(-1);
    (parent ? parent.elements : values)?.push(span);
    parent?.fields?.push({ name, value: span });
    return span;
  }

  const tokenizer = new Tokenizer({ separator: MASK });
  const parser = new TokenParser({ separator: "" });
  /** Whether the current token has completed a value. A field's name is no value. */
  let isValueEnd = false;
  parser.onValue = () => {
    isValueEnd = true;
  };
  tokenizer.onToken = (info) => {
    const { token, offset: start } = info;
    const parent = open.at(-1);
    isValueEnd = false;
    // Between values, allow commas, and the byte order marks of files that were joined.
    if (parent || !/[\s,]/.test(text.charAt(start))) parser.write(info);

    if (token === TokenType.LEFT_BRACKET) {
      open.push(add({ start, end: start, elements: [] }));
    } else if (token === TokenType.LEFT_BRACE) {
      open.push(add({ start, end: start, ...(open.length < 2 && { fields: [] }) }));
    } else if (parent && (token === TokenType.RIGHT_BRACKET || token === TokenType.RIGHT_BRACE)) {
      parent.end = start + 1;
      open.pop();
    } else if (token === TokenType.COLON && parent?.fields) {
      name = JSON.parse(text.slice(lastToken, start));
    } else if (isValueEnd) {
      add({ start, end: findTokenEnd(text, start) });
    }
    lastToken = start;
  };

  try {
    tokenizer.write(text.replace(/[\x80-\uffff]/g, MASK));
    tokenizer.end();
    parser.end();
    return values;
  } catch {
    // The library's errors name its own states, and have no position that a program can read.
    return describeFault(text, lastToken, open);
  }
}

/** A token that the library has accepted. It gives only the start of each. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|true|false|null|-?(?:0|\d+)(?:\.\d+)?(?:[eE][+-]?\d+)?|./sy;

function findTokenEnd(text: string, start: number): number {
  TOKEN.lastIndex = start;
  TOKEN.test(text);
  return TOKEN.lastIndex;
}

/** Says what is wrong with the text after the last valid token. */
function describeFault(
  text: string,
  lastToken: number | undefined,
  open: readonly Span[],
): JsonFault {
  const after = lastToken === undefined ? 0 : findTokenEnd(text, lastToken);
  const next = after + text.slice(after).search(/[^ \t\r\n]|$/);
  const [previous, parent] = [text.charAt(after - 1), open.at(-1)];
  const createFault = (expected: string, offset: number): JsonFault => ({
    cause: `expected ${expected} but found ${quoteStart(text.slice(offset, offset + 40))}`,
    offset,
    valueStart: open[0]?.start ?? offset,
  });
  if (parent && !"{[,:".includes(previous)) {
    // A missing mark is reported in the line that lacks it, and not at the next token.
    const isName = !parent.elements && /[{,]/.test(text.slice(0, lastToken).trimEnd().slice(-1));
    return createFault(isName ? '":"' : `"," or "${parent.elements ? "]" : "}"}"`, after);
  }
  if (text[next] === '"')
    return createFault("a string with a closing quote, valid escapes and no tabs", next);
  const needsName = parent && !parent.elements && previous !== ":";
  return createFault(needsName ? "a name in double quotes" : "a value", next);
}

function quoteStart(text: string): string {
  // A user cannot see these in a quote.
  const invisible = /^ *(?![ \t\r\n])([\p{Z}\p{Cc}\p{Cf}])/u.exec(text)?.[1];
  if (invisible) return `the invisible character ${codePoint(invisible)}`;
  const start = /^.{0,20}/u.exec(text)?.[0].trim();
  return start ? JSON.stringify(start) : "the end of the line";
}
