import { z } from "@hono/zod-openapi";
import { Role } from "./common.ts";
import { PublicText } from "./visibility.ts";

/** The stable code of each kind of failure, with its HTTP status. */
export const problemCodes = {
  invalid_request: 400,
  not_authenticated: 401,
  token_expired: 401,
  forbidden: 403,
  foreign_origin: 403,
  not_found: 404,
  read_only: 405,
  already_sent: 409,
  not_parked: 409,
  nothing_to_publish: 409,
  /** Another caller or process changed the row first. Nothing was changed. */
  conflict: 409,
  /** An earlier request with this Idempotency-Key succeeded. It was not applied again. */
  repeated: 409,
  body_too_large: 413,
  not_json: 415,
  answer_too_large: 422,
  internal_error: 500,
  unavailable: 503,
  timed_out: 504,
} as const;
export type ProblemCode = keyof typeof problemCodes;

/** RFC 9457, as application/problem+json. */
export const Problem = z
  .object({
    title: PublicText,
    status: z.number().int(),
    code: z.enum(Object.keys(problemCodes) as [ProblemCode, ...ProblemCode[]]),
    detail: PublicText.optional().describe("In English. Never contains AWS's messages."),
    request_id: PublicText,
    role: Role.optional().describe("For `forbidden`: the required role."),
    issues: z
      .array(z.object({ path: PublicText, message: PublicText }))
      .optional()
      .describe("For `invalid_request`: the error of each field."),
  })
  .openapi("Problem");
export type Problem = z.infer<typeof Problem>;
