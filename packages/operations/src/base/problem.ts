import type * as c from "../contract.ts";

/** An expected failure of a request. It is answered as problem+json with this code. */
export class ApiProblem extends Error {
  override readonly name = "ApiProblem";
  readonly code: c.ProblemCode;
  readonly more: Partial<Pick<c.Problem, "detail" | "role" | "issues">>;

  constructor(code: c.ProblemCode, fields: ApiProblem["more"] = {}) {
    super(fields.detail ?? code);
    this.code = code;
    this.more = fields;
  }
}
