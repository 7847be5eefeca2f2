/** Each role includes the ones before it. Viewers see no payload. */
export const roles = ["viewer", "operator", "admin"] as const;
export type Role = (typeof roles)[number];

/** The authenticated user or program. */
export interface Caller {
  /** The name shown in Activity. */
  readonly name: string;
  readonly role: Role;
}

export const may = (caller: Caller, role: Role): boolean =>
  roles.indexOf(caller.role) >= roles.indexOf(role);

/**
 * Redacts an error for viewers, because AWS's messages name resources and accounts. Of
 * `ThrottlingException: …` they get only the name, and any text of ours before it.
 */
export const errorFor = (caller: Caller, text: string | undefined): string | undefined =>
  caller.role === "viewer" ? text?.replace(/\b([A-Z][A-Za-z0-9.]*): [\s\S]*$/, "$1") : text;
