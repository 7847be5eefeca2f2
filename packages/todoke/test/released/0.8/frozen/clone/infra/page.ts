import { execFileSync } from "node:child_process";
import { isLocal } from "./local.ts";

/** Builds the dashboard's page. The package ships with a built page. @returns its folder */
export function buildPage(): string {
  const page = "packages/dashboard";
  // `npm start` builds the page in the background, and only after a change.
  if (!isLocal)
    execFileSync("npx", ["vite", "build", "--logLevel", "error"], { cwd: page, stdio: "inherit" });
  return `${page}/dist`;
}
