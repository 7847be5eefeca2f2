// Gives the app's code the time zone that it has on Lambda. Otherwise `new Date("2030-04-02T09:00")`
// or `getDate()` can pass a test in Tokyo, and be nine hours off in production.
import { runInThisContext } from "node:vm";
import { isMainThread } from "node:worker_threads";
import { readTestVariables } from "../configuration/secrets.ts";

/** Why the process does not have the wanted zone, and what to do. */
let fault: string | undefined;

/**
 * Sets the zone of the whole process to UTC, or to `TZ` of `.env.test`. The shell's `TZ` does not
 * count, because it describes the developer's machine.
 */
export function setTimeZone(): void {
  const zone = readWantedZone();
  // jest gives a test a copy of `process`, whose `env` has no effect on dates. This is the real one.
  const realProcess: NodeJS.Process = runInThisContext("process");
  realProcess.env.TZ = zone;
  process.env.TZ = zone;
  fault = findFault(zone);
}

/**
 * A trial calls this, and not the import. So tests that only need `Resource` or `signedRequest` still
 * run, also if `todoke/test` is in `setupFiles`.
 *
 * @throws Error if {@link setTimeZone} has had no effect
 */
export function checkTimeZone(): void {
  if (fault !== undefined) throw new Error(fault);
}

function readWantedZone(): string {
  // A name can start with a colon, as Lambda's own `:UTC` does.
  return readTestVariables().TZ?.replace(/^:/, "") || "UTC";
}

function findFault(zone: string): string | undefined {
  const unknownZone = `TZ in .env.test is "${zone}", which is not the name of a time zone. Use a name such as Asia/Tokyo, with its capital letters.`;
  const format = createTimeFormat(zone);
  if (format === undefined) return unknownZone;
  if (showsLocalTime(format)) return undefined;
  // `Intl` also accepts "asia/tokyo" and "+09:00". As `TZ`, Node takes those for UTC.
  if (isMainThread) return unknownZone;
  return (
    `Your code must run in the time zone ${zone}, as it does on Lambda, but this test runs in a worker thread, which cannot change its zone. ` +
    `Add the line process.env.TZ = "${zone}"; at the top of your test runner's config file, such as vitest.config.ts, or run the tests with TZ=${zone}. ` +
    "If your functions set another TZ, put that into .env.test."
  );
}

/** @returns undefined if the zone is unknown */
function createTimeFormat(zone: string): Intl.DateTimeFormat | undefined {
  // Node also takes the POSIX form, such as JST-9. `Intl` has these offsets under other names.
  const [, hours] = /^[A-Z]{3,}([+-]?\d+)$/.exec(zone) ?? [];
  const timeZone = hours ? `Etc/GMT${Number(hours) < 0 ? "" : "+"}${Number(hours)}` : zone;
  try {
    return new Intl.DateTimeFormat("en-GB", { timeZone, timeStyle: "short" });
  } catch {
    return undefined;
  }
}

const WEEK_MILLISECONDS = 7 * 24 * 60 * 60 * 1_000;

/**
 * Compares the times in each week of 40 years. Names would not do, because UTC has several, such as
 * GMT. Nor would today's offset, because London has that of UTC only in winter.
 */
function showsLocalTime(format: Intl.DateTimeFormat): boolean {
  for (let time = Date.UTC(2000, 0); time < Date.UTC(2040, 0); time += WEEK_MILLISECONDS) {
    if (!new Date(time).toTimeString().startsWith(format.format(time))) return false;
  }
  return true;
}
