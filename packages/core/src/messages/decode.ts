import { isUtf8 } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { parseThrownFacts } from "../base/error-facts.ts";
import type { Refusal } from "../base/errors.ts";
import { parseJson } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import { asObject } from "../base/object.ts";
import { definitionErrorText } from "../diagnostics/redact.ts";
import { toJsonText } from "../values/json-text.ts";
import type { SnsFields } from "./sns.ts";

/** The second argument of `decode()`. */
export interface DecodeContext {
  /** The string attributes of the SQS and SNS message. */
  readonly attributes: Readonly<Record<string, string>>;
  /** As `message.sns`. */
  readonly sns?: SnsFields | undefined;
  /** Decompresses gzip. It stops at 4 MiB, so a small body cannot use up the function's memory. */
  readonly gunzip: (bytes: Uint8Array) => Uint8Array;
}

export type Decode = (text: string, context: DecodeContext) => object | string | null | undefined;

const gunzip: DecodeContext["gunzip"] = (bytes) =>
  gunzipSync(bytes, { maxOutputLength: limits.decodedBytes });

const TOO_LARGE: Refusal = {
  reason: "unreadable_envelope",
  detail: `The decoded body is over the limit of ${limits.decodedBytes} bytes. Send its events in several messages`,
};

/**
 * Runs the app's `decode()`.
 *
 * @returns a JSON text, or why there is none; undefined if `decode()` does not know this body
 */
export function decodeBody(
  text: string,
  context: Omit<DecodeContext, "gunzip">,
  decode: Decode,
): string | Refusal | undefined {
  try {
    const result = decode(text, { ...context, gunzip });
    if (result === undefined || result === null) return undefined;
    const isEncoded = typeof result === "string" || ArrayBuffer.isView(result);
    const json = isEncoded ? result : toJsonText(result, "the result of decode()");
    if (typeof json === "string") return checkDecodedJson(json);
    if (json.byteLength > limits.decodedBytes) return TOO_LARGE;
    const bytes = Buffer.from(json.buffer, json.byteOffset, json.byteLength);
    if (isUtf8(bytes)) return checkDecodedJson(bytes.toString("utf8"));
    return { reason: "not_json", detail: "decode() returned bytes that are not UTF-8" };
  } catch (error) {
    if (asObject(error).code === "ERR_BUFFER_TOO_LARGE") return TOO_LARGE;
    // A parser's error may quote the decoded payload, which is not known here.
    const cause = definitionErrorText(error, [
      text,
      context.attributes,
      context.sns?.subject ?? null,
    ]);
    const detail = error instanceof SyntaxError ? cause.replace(/".*"/s, '"…"') : cause;
    return {
      reason: "definition_failed",
      detail: `decode() failed: ${detail}`,
      facts: parseThrownFacts(detail, "decode()"),
      thrown: { error },
    };
  }
}

function checkDecodedJson(json: string): string | Refusal {
  if (Buffer.byteLength(json) > limits.decodedBytes) return TOO_LARGE;
  if (parseJson(json) !== undefined) return json;
  return { reason: "not_json", detail: "decode() returned a text that is not JSON" };
}
