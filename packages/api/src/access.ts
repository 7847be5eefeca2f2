// Authenticates the callers of the API, with tokens or JWTs, and finds their role.
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import type { Clock } from "@todoke/core/base/time";
import { ApiProblem } from "@todoke/operations/base/problem";
import { Role } from "@todoke/operations/contract";
import { roles } from "@todoke/operations/contract/caller";
import { createRemoteJWKSet, errors, type JWTPayload, jwtVerify } from "jose";
import { z } from "zod";
import type { Access } from "./context.ts";

export interface AccessSettings {
  readonly mode: string;
  readonly stage: string;
  /** The address that a local server listens on. Undefined on AWS. */
  readonly hostname?: string;
  /** The secret `OpsTokens`, for `token`. */
  readonly tokens?: string;
  /** {@link JwtSettings}, for `jwt`. */
  readonly jwt?: unknown;
}

/**
 * The settings are invalid, so the API does not start: guessing could admit the wrong people. The
 * message says what to fix.
 */
class SettingsError extends Error {
  override readonly name = "SettingsError";
}

const LOOPBACK = new Set(["127.0.0.1", "::1", "localhost"]);

/**
 * @throws SettingsError if the settings are invalid, or would expose the API without authentication
 */
export function createAccess(settings: AccessSettings, clock: Clock): Access {
  const { mode, stage, hostname = "the internet", tokens = "[]", jwt } = settings;
  if (mode === "token") return createTokenAccess(parseTokens(tokens), clock);
  if (mode === "jwt")
    return createJwtAccess(parseSetting(JwtSettings, jwt, "The setting jwt"), clock);
  if (mode !== "none") {
    throw new SettingsError(`Unknown authentication "${mode}": choose "token" or "jwt".`);
  }
  // Check both: a stage named `local` can be deployed, and a local port can be open to the network.
  if (stage !== "local" || !LOOPBACK.has(hostname)) {
    throw new SettingsError(
      `Authentication "none" is for this machine only, and this is the stage "${stage}" at ${hostname}: choose "token" or "jwt".`,
    );
  }
  return { mode, authenticate: async () => ({ name: "local", role: "admin" }) };
}

/**
 * The token of a request: `X-Ops-Token`, or else `Authorization: Bearer`. In that order, because
 * CloudFront replaces `Authorization` with its own signature.
 */
function extractToken(headers: Headers): string {
  const bearer = /^Bearer +(\S+)$/i.exec(headers.get("authorization") ?? "")?.[1];
  const token = headers.get("x-ops-token") || bearer;
  if (token === undefined) throw new ApiProblem("not_authenticated");
  return token;
}

function parseSetting<Value>(schema: z.ZodType<Value>, value: unknown, label: string): Value {
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw new SettingsError(
    `${label} cannot be used: ${issue?.path.join(".") || "it"}: ${issue?.message}.`,
  );
}

// Tokens

/** A stored token: its owner and its hash, never the token itself. */
const HashedToken = z.strictObject({
  id: z.string().min(1).max(40),
  /** The name shown in Activity. */
  name: z.string().trim().min(1).max(100),
  role: Role,
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  expiresAt: z.iso.datetime().optional(),
});
export type HashedToken = z.infer<typeof HashedToken>;

/**
 * Parses the secret `OpsTokens`. An empty list is valid and refuses every caller.
 *
 * @throws SettingsError that names the invalid entry without quoting its value
 */
export function parseTokens(secret: string): readonly HashedToken[] {
  let json: unknown;
  try {
    json = JSON.parse(secret);
  } catch {
    throw new SettingsError(
      "The secret OpsTokens is not JSON: make it with `todoke token create`.",
    );
  }
  return parseSetting(z.array(HashedToken), json, "The secret OpsTokens");
}

/**
 * Creates a token and the entry to store for it.
 *
 * @param owner.expiresAt epoch milliseconds; without it the token never expires
 */
export function createToken(owner: {
  readonly name: string;
  readonly role: Role;
  readonly expiresAt?: number | undefined;
}): { readonly token: string; readonly hashed: HashedToken } {
  const { name, role, expiresAt } = owner;
  // 256 random bits cannot be guessed, so a fast hash is enough. The prefix lets secret scanners
  // recognise a leaked token.
  const token = `todoke_${randomBytes(32).toString("base64url")}`;
  const hashed = {
    id: randomBytes(4).toString("hex"),
    name,
    role,
    sha256: hash(token).toString("hex"),
  };
  if (expiresAt === undefined) return { token, hashed };
  return { token, hashed: { ...hashed, expiresAt: new Date(expiresAt).toISOString() } };
}

const hash = (token: string): Buffer => createHash("sha256").update(token).digest();

function createTokenAccess(tokens: readonly HashedToken[], clock: Clock): Access {
  const entries = tokens.map((token) => ({ ...token, hash: Buffer.from(token.sha256, "hex") }));
  return {
    mode: "token",
    async authenticate(headers) {
      const tokenHash = hash(extractToken(headers));
      // Compare every entry in constant time, so that timing reveals nothing about the list.
      const [match] = entries.filter((entry) => timingSafeEqual(entry.hash, tokenHash));
      if (match === undefined) throw new ApiProblem("not_authenticated");
      const { name, role, expiresAt } = match;
      if (expiresAt && Date.parse(expiresAt) <= clock()) throw new ApiProblem("token_expired");
      return { name, role };
    },
  };
}

// JWT

/**
 * Asymmetric algorithms only. With HS*, the key that verifies can also sign, and a verifier that
 * accepts both kinds can be tricked into using its public key as the secret.
 * https://www.rfc-editor.org/rfc/rfc8725#section-3.1
 */
const Algorithm = z.string().regex(/^((RS|PS|ES)(256|384|512)|EdDSA|Ed25519)$/);

const JwtSettings = z.strictObject({
  /** Where the issuer publishes its keys, e.g. `https://issuer.example/.well-known/jwks.json`. */
  jwksUrl: z
    .url()
    .refine((url) => /^(https:|http:\/\/127\.0\.0\.1[:/])/.test(url), "must begin with https://"),
  issuer: z.string().min(1),
  audience: z.string().min(1),
  algorithms: z.array(Algorithm).min(1),
  /** Where in the token the roles are: a claim, or a path of claims such as `realm_access.roles`. */
  roleClaim: z.string().min(1),
  /** Maps the issuer's role names to ours. */
  roles: z.record(z.string(), Role),
});
type JwtSettings = z.infer<typeof JwtSettings>;

/** Follows https://www.rfc-editor.org/rfc/rfc8725: the token never chooses how it is verified. */
function createJwtAccess(settings: JwtSettings, clock: Clock): Access {
  const { jwksUrl, issuer, audience, algorithms } = settings;
  const keys = createRemoteJWKSet(new URL(jwksUrl), {
    timeoutDuration: 3_000,
    // The keys are fetched rarely. A connection that stays open could be purged while Lambda
    // freezes the process, and the next fetch would fail on it.
    headers: { connection: "close" },
  });
  return {
    mode: "jwt",
    async authenticate(headers) {
      const token = extractToken(headers);
      const { payload } = await jwtVerify(token, keys, {
        issuer,
        audience,
        algorithms,
        // Seconds. Kept small, because expiry is the only way to revoke a JWT.
        clockTolerance: 5,
        currentDate: new Date(clock()),
        requiredClaims: ["exp", "sub"],
      }).catch((error: unknown) => {
        throw new ApiProblem(classifyJwtError(error));
      });
      const role = findHighestRole(payload, settings);
      if (role === undefined) throw new ApiProblem("forbidden", { role: "viewer" });
      // Audit rows hold 200 characters, and a truncated name could be another user's.
      const { sub = "" } = payload;
      if (sub === "" || sub.length > 200) throw new ApiProblem("not_authenticated");
      return { name: sub, role };
    },
  };
}

/** Tells an invalid token from a transient failure to fetch the issuer's keys. */
function classifyJwtError(error: unknown): "token_expired" | "not_authenticated" | "unavailable" {
  if (error instanceof errors.JWTExpired) return "token_expired";
  const isKeyFetchError =
    error instanceof errors.JWKSTimeout || error instanceof errors.JWKSInvalid;
  const isSpecificJoseError =
    error instanceof errors.JOSEError && error.code !== errors.JOSEError.code;
  return isSpecificJoseError && !isKeyFetchError ? "not_authenticated" : "unavailable";
}

/** The highest of our roles that the token names. */
function findHighestRole(
  payload: JWTPayload,
  { roleClaim, roles: ourRoleByName }: JwtSettings,
): Role | undefined {
  // Try the whole name first: it may contain dots, as in `https://example.com/roles`.
  const claim = Object.hasOwn(payload, roleClaim)
    ? payload[roleClaim]
    : roleClaim
        .split(".")
        .reduce<unknown>(
          (value, step) => (hasOwnField(value, step) ? value[step] : undefined),
          payload,
        );
  // A list of names, one name, or names with spaces between, as in `scope`.
  const names = typeof claim === "string" ? [claim, ...claim.split(" ")] : claim;
  const grantedRoles = Array.isArray(names)
    ? names.map((name) => hasOwnField(ourRoleByName, name) && ourRoleByName[name])
    : [];
  return roles.toReversed().find((role) => grantedRoles.includes(role));
}

/** Inherited properties, such as `constructor`, must not grant a role. */
const hasOwnField = (value: unknown, name: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" &&
  value !== null &&
  typeof name === "string" &&
  Object.hasOwn(value, name);
