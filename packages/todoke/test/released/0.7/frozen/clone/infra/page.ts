import { execFileSync } from "node:child_process";

/** Builds the dashboard's page. The package ships with a built page. @returns its folder */
export function buildPage(): string {
  const page = "packages/dashboard";
  execFileSync("npx", ["vite", "build", "--logLevel", "error"], { cwd: page, stdio: "inherit" });
  return `${page}/dist`;
}
