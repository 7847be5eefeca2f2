// What Todoke says if SST or Pulumi differs from what it relies on. The package's README lists each place.
import { warn } from "./checks.ts";

/** @param found what differs, and what follows from it */
export const insidesText = (found: string): string =>
  `This SST differs from what Todoke expects. ${found} Upgrade Todoke, or use an earlier SST.`;

export const warnOfInsides = (found: string): void => warn(insidesText(found));
