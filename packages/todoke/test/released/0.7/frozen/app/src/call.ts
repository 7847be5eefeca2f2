import { GiveUp, RetryAfter } from "todoke/subscriber";
import { report } from "./carrier.ts";

/** A call to an outside service. The test decides how it ends. */
export async function call(path: string, body?: object): Promise<void> {
  const fault = await report(path, body);
  if (fault === "gives up") throw new GiveUp("The carrier refuses it");
  if (fault === "pauses") throw new RetryAfter(900);
  if (fault === "crashes") process.exit(1);
  if (fault !== undefined) throw new RangeError("The carrier has failed");
}
