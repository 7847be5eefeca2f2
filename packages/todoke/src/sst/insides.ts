// The component relies on some internals of SST and Pulumi, which the package's README lists. These
// are the messages for the case that one of them has changed.
import { warn } from "./checks.ts";

/** @param difference what differs, and what follows from it */
export const describeSstMismatch = (difference: string): string =>
  `This SST differs from what Todoke expects. ${difference} Upgrade Todoke, or use an earlier SST.`;

export const warnOfSstMismatch = (difference: string): void =>
  warn(describeSstMismatch(difference));
