import { isJson } from "./json-tokens.ts";

/**
 * Indents JSON by changing only white space, so that large numbers and escapes stay as they were
 * sent. Other text is returned unchanged, and so is JSON that would become too large to edit.
 */
export function indentJson(text: string): string {
  if (text.length > 100_000 || !isJson(text)) return text;
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${"  ".repeat(Math.min(depth, 20))}`;
  };
  return text.replace(/"(?:[^"\\]|\\.)*"|\[\]|\{\}|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    return token === ":" ? ": " : token.trim();
  });
}
