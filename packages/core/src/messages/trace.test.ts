import { defaultTextMapGetter, ROOT_CONTEXT, trace } from "@opentelemetry/api";
import { W3CTraceContextPropagator } from "@opentelemetry/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseTrace } from "./trace.ts";

const traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

test("a traceparent is valid if and only if OpenTelemetry accepts it", async () => {
  const hex = (length: number) =>
    fc.oneof(
      {
        weight: 8,
        arbitrary: fc.string({
          unit: fc.constantFrom(..."09af"),
          minLength: length,
          maxLength: length,
        }),
      },
      fc.constantFrom(..."0Afg").map((digit) => digit.repeat(length)),
      fc.constantFrom(length - 1, length + 1).map((other) => "1".repeat(other)),
    );
  const text = fc
    .tuple(
      fc.oneof(fc.constant("00"), hex(2)),
      hex(32),
      hex(16),
      hex(2),
      fc.constantFrom("", "", "-x", "x", " "),
    )
    .map(
      ([version, traceId, parentId, flags, rest]) =>
        `${version}-${traceId}-${parentId}-${flags}${rest}`,
    );
  const seen = new Set<boolean>();
  const agrees = (value: string) => {
    const carrier = { traceparent: value };
    const context = new W3CTraceContextPropagator().extract(
      ROOT_CONTEXT,
      carrier,
      defaultTextMapGetter,
    );
    const isValid = trace.getSpanContext(context) !== undefined;
    seen.add(isValid);
    expect(parseTrace(carrier) !== undefined).toBe(isValid);
  };
  await fc.assert(fc.property(text, agrees), { seed: 1, numRuns: 2_000 });
  expect(seen.size).toBe(2);
});

test("the first valid carrier counts, with its own tracestate", () => {
  const carriers = [
    null,
    "text",
    { traceparent: 1, tracestate: "a=1" },
    { Traceparent: traceparent },
  ];
  expect(parseTrace(...carriers, { traceparent, tracestate: "b=2" })).toEqual({ traceparent });
});

test.each(["", "a=1\nb=2", "a=𠮷", "a".repeat(513)])(
  "a tracestate that could be refused is dropped (%#)",
  (tracestate) => {
    expect(parseTrace({ traceparent, tracestate })).toEqual({ traceparent });
  },
);
