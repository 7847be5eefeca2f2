// To stop loops, Lambda counts the invocations of a chain in the field `Lineage` of the trace
// header. The SDK copies the invocation's header into each request, and SQS stores it with each
// message. A message that carries Todoke's own count (see depth.ts) does not need Lambda's.
// https://docs.aws.amazon.com/lambda/latest/dg/invocation-recursion.html
import type { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { asObject } from "../base/object.ts";

/** Removes `Lineage` from this request only. The other fields stay, so an X-Ray trace continues. */
export function removeLineage(command: SendMessageBatchCommand): void {
  command.middlewareStack.add(
    (next) => (args) => {
      // A request of the SDK has its headers as texts.
      const headers = asObject(asObject(args.request).headers) as Record<string, string>;
      for (const [name, value] of Object.entries(headers)) {
        if (name.toLowerCase() !== "x-amzn-trace-id") continue;
        const others = value.split(";").filter((field) => !/^\s*Lineage=/i.test(field));
        if (others.length > 0) headers[name] = others.join(";");
        else delete headers[name];
      }
      return next(args);
    },
    // The SDK and tracers set the header in the step before this one.
    { step: "finalizeRequest", priority: "high" },
  );
}
