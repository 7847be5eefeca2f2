/** Each role includes the ones before it. Viewers see no payload. */
export const roles = ["viewer", "operator", "admin"] as const;
export type Role = (typeof roles)[number];

/** The authenticated user or program. */
export interface Caller {
  /** The name shown in Activity. */
  readonly name: string;
  readonly role: Role;
}

export const hasRole = (caller: Caller, role: Role): boolean =>
  roles.indexOf(caller.role) >= roles.indexOf(role);
