// Chooses the advice on an outage's card, by its likely cause. It uses only AWS's name for the
// error, or Postgres's SQLSTATE, because viewers and alerts get only those. The runbook has the
// rarer causes.

import type { Cause, Source } from "@todoke/operations/contract";
import type { Words } from "../format.ts";

type Advice = keyof Words["overview"]["cards"]["advice"];
type Sign = readonly [error: RegExp, advice: Advice];

const KEY: Sign = [/\bKMS(?!Throttl)[A-Z]/, "key"];
const THROTTLED: Sign = [/\b(Throttling|ProvisionedThroughput|RequestLimit)/, "throttled"];

/** The first match counts. Without one, the advice is that of the source. */
const SIGNS: Readonly<Record<Source, readonly Sign[]>> = {
  consumer: [],
  lambda: [KEY, [/\b(EC2|ENI|Subnet|InvalidSubnet|InvalidSecurityGroup)[A-Z]/, "vpc"]],
  dynamodb: [THROTTLED],
  dead_letters: [THROTTLED],
  postgres: [
    [/^Postgres (28...|42501)/, "postgresDenied"],
    [/^Postgres (42...|3F000)/, "migration"],
    [/^Postgres 53300/, "connections"],
  ],
  sns: [
    KEY,
    [/\b(AuthorizationError|AccessDenied)/, "snsDenied"],
    [/\bNotFound/, "noTopic"],
    [/\b(KMS)?Throttl/, "snsThrottled"],
  ],
};

export function chooseOutageAdvice(source: Source, { error = "", error_case }: Cause): Advice {
  if (error_case === "table_inaccessible") return "table";
  return SIGNS[source].find(([sign]) => sign.test(error))?.[1] ?? source;
}
