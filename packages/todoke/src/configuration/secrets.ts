// Where a secret has its value on this machine. `todoke start` and `todoke/test` both follow this.
import { join } from "node:path";
import { defaultIdentity } from "@todoke/local/base/app";

export const secretVariable = (name: string): string => `SST_SECRET_${name}`;

/** The shell comes before all of them. Then the first file with the variable wins. */
export const envFilesOf = (root: string, stage: string): string[] =>
  [`.env.${stage}`, `.env.${defaultIdentity.stage}`, ".env"].map((name) => join(root, name));
