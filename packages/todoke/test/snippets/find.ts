// Finds the code that a user may paste: in pages, docstrings, messages and the dashboard's texts.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { parseSync, Visitor } from "vite";

export interface Snippet {
  /** The file that shows it, from the repository's root. */
  readonly source: string;
  readonly kind: "block" | "script" | "inline";
  readonly code: string;
}

/** Inline code that is a value in an answer, or an option of another tool. */
const NOT_OURS =
  /^(\{ id|canceled|casing|dev|errorCachingMinTtl|extensionsToTreatAsEsm|nodeLinker|omitted|once_repeated|partialResponses|prepare|protect|stored_rows): /;

/** @param patterns of files, from the repository's root */
export const findSnippets = (patterns: string[], finder: typeof inSource): Snippet[] =>
  globSync(patterns, { cwd: root })
    .filter((path) => !path.includes(".test."))
    .flatMap((path) => finder(path, readFileSync(join(root, path), "utf8")))
    .filter(({ kind, code }) => kind !== "inline" || !NOT_OURS.test(code));

const FENCE = /^ *```(\w*)[^\n]*\n(.*?)^ *```/gms;

export function inMarkdown(source: string, text: string): Snippet[] {
  const blocks = [...text.matchAll(FENCE)].flatMap(([, language = "", code = ""]): Snippet[] => {
    if (/^(tsx?|typescript)$/.test(language)) return [{ source, kind: "block", code }];
    return /^(m?js|javascript)$/.test(language) ? [{ source, kind: "script", code }] : [];
  });
  const spans = [...text.replace(FENCE, "").matchAll(/(`+)(.+?)\1/gs)];
  // A table escapes its column separator.
  return [
    ...blocks,
    ...inline(
      source,
      spans.map(([, , code = ""]) => code.replaceAll("\\|", "|")),
    ),
  ];
}

/** The examples of a source file's docstrings, and the code in its sentences. */
export function inSource(source: string, text: string): Snippet[] {
  const { program, comments } = parseSync(source, text);
  const examples = comments
    .flatMap(({ value }) => value.replace(/^ *\* ?/gm, "").split(/^(?=@\w)/m))
    .filter((tag) => tag.startsWith("@example"))
    .map((tag) => tag.slice("@example".length))
    .flatMap((code): Snippet[] =>
      code.includes("```") ? inMarkdown(source, code) : [{ source, kind: "block", code }],
    );
  const texts: string[] = [];
  new Visitor({
    Literal: ({ value }) => void texts.push(typeof value === "string" ? value : ""),
    TemplateLiteral: ({ quasis }) =>
      void texts.push(quasis.map(({ value }) => value.cooked).join("…")),
  }).visit(program);
  const advice = texts.flatMap((one) =>
    one.includes("`") ? inMarkdown(source, one) : inline(source, unquotedCode(one)),
  );
  return [...examples, ...advice];
}

/** After a word: an option with its value, a constructor, or a call with a literal. */
const CODE_START =
  /(?<=[a-z][:,]? )(?:\w+: (?:true|false|[[{]|\([^)]*\) =>)|new [\w.]+\(|[\w.]+\([[{"])/g;

/** Messages do not quote their code. It ends where the sentence goes on, outside all brackets. */
function unquotedCode(text: string): string[] {
  const found: string[] = [];
  let end = 0;
  for (const { index } of text.matchAll(CODE_START)) {
    if (index < end) continue;
    let depth = 0;
    for (end = index; end < text.length; end++) {
      if (depth === 0 && /^.([.,;](\s|$)|(?<=[\w)\]}]) [a-z])/.test(text.slice(end - 1))) break;
      if ("([{".includes(text.charAt(end))) depth++;
      if (")]}".includes(text.charAt(end))) depth--;
    }
    found.push(text.slice(index, end));
  }
  return found;
}

/** An option with its value, a spread, a function, or a call. */
const CODE = /^(\{ )?[a-z]\w*: \S|^\.\.\.|=> \S|^(await |new )?[\w.]+\(.*\)$/s;
/** It has a gap or an optional part, or it only names a function and its parameters. */
const OUTLINE = /…|\w\?[,) ]|^(?!z\.)(await |new )?[\w.]+\([\w, ]*\)$/;

const inline = (source: string, spans: readonly string[]): Snippet[] =>
  spans
    .map((code) => code.trim())
    .filter((code) => CODE.test(code) && !OUTLINE.test(code))
    .map((code) => ({ source, kind: "inline", code }));
