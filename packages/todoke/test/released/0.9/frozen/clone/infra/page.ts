import { execFileSync } from "node:child_process";
import { isLocal } from "./local.ts";

/** Builds the dashboard's page. The package ships with a built page. @returns its folder */
export function buildPage(): string {
  const page = "packages/dashboard";
  // Not with npx, which on Windows only a shell can start.
  const vite = ["node_modules/vite/bin/vite.js", "build", "--logLevel", "error"];
  // `npm start` builds the page in the background, and only after a change.
  if (!isLocal) execFileSync(process.execPath, vite, { cwd: page, stdio: "inherit" });
  return `${page}/dist`;
}
