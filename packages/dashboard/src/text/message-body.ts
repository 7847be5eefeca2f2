import { indentJson } from "./indent-json.ts";

// A message's body as people read and edit it. Nothing here parses a number, so none is rounded.

/** An SNS envelope, cut around the JSON string that holds its payload. */
interface SnsEnvelope {
  readonly before: string;
  /** Unescaped. */
  readonly payload: string;
  readonly after: string;
}

/** @returns undefined if the body is not an SNS envelope */
export function splitSnsEnvelope(body: string): SnsEnvelope | undefined {
  let payload: unknown;
  try {
    const { Type, TopicArn, Message } = JSON.parse(body);
    if (Type === "Notification" && typeof TopicArn === "string") payload = Message;
  } catch {
    return undefined;
  }
  if (typeof payload !== "string") return undefined;
  // Finds where the value of `Message` stands in the text. The tokens are strings, brackets and
  // commas, so that value is the token after the key "Message" in the outermost object.
  let depth = 0;
  let previous = "";
  let envelope: SnsEnvelope | undefined;
  for (const { 0: token, index } of body.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],]/g)) {
    if ("{[".includes(token)) depth++;
    else if ("}]".includes(token)) depth--;
    // Of two fields with one name the last counts, as in the consumer.
    else if (
      depth === 1 &&
      token !== "," &&
      previous[0] === '"' &&
      JSON.parse(previous) === "Message"
    ) {
      envelope = { before: body.slice(0, index), payload, after: body.slice(index + token.length) };
    }
    previous = token;
  }
  return envelope;
}

/** A text for the editor, and the way back to the body. */
export interface Editable {
  readonly text: string;
  /** The unchanged text gives the unchanged body. */
  toBody(text: string): string;
}

/** @param part `payload` edits only the inside of an SNS envelope. Other bodies are always whole. */
export function toEditableBody(body: string, part: "payload" | "whole"): Editable {
  const sns = part === "payload" ? splitSnsEnvelope(body) : undefined;
  const source = indentJson(sns?.payload ?? body);
  // A text area turns each line break into "\n".
  const text = source.replace(/\r\n?/g, "\n");
  const lineBreak = /\r\n?/.exec(source)?.[0] ?? "\n";
  return {
    text,
    toBody(edited) {
      if (edited === text) return body;
      const inner = edited.replaceAll("\n", lineBreak);
      return sns ? sns.before + JSON.stringify(inner) + sns.after : inner;
    },
  };
}

/** The body with one value per line, also inside an SNS envelope. Only for reading and comparing. */
export function toReadableBody(body: string): string {
  const indented = indentJson(body);
  const sns = splitSnsEnvelope(indented);
  if (sns === undefined) return indented;
  return sns.before + indentJson(sns.payload).replaceAll("\n", "\n  ") + sns.after;
}
