// Runs every npm script of the repository. It first installs missing dependencies.
// Keep its syntax old enough for Node 14, so that it can report an unsuitable Node.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { withoutDashes } from "./arguments.mjs";
import { ensureInstalled, root } from "./install.mjs";

const NEEDED_NODE = 26;

const lint = [["node_modules/@biomejs/biome/bin/biome", "check"]];
const typecheck = [
  ["node_modules/typescript/bin/tsc", "-p", "."],
  ["node_modules/typescript/bin/tsc", "-p", "packages/dashboard"],
];
const commands = {
  start: [["packages/tools/src/start.ts"]],
  dev: [["packages/tools/src/dev.ts"]],
  sweep: [["packages/tools/src/sweep.ts"]],
  produce: [["packages/tools/src/produce.ts"]],
  token: [["packages/todoke/src/cli.ts", "token"]],
  "check:stage": [["packages/todoke/src/cli.ts", "check"]],
  prove: [["packages/prove/src/command.ts"]],
  build: [["packages/todoke/pack.ts", "--no-archive"]],
  package: [["packages/todoke/pack.ts"]],
  lab: [["packages/lab/src/lab.ts"]],
  bench: [["packages/lab/src/bench.ts"]],
  "page-times": [["packages/dashboard/test/page-times.ts"]],
  bundle: [["packages/tools/src/bundle.ts"]],
  test: [["packages/tools/src/tests/command.ts"]],
  "test:all": [["packages/tools/src/tests/command.ts", "--part", "all"]],
  "test:quick": [["packages/tools/src/tests/command.ts", "--part", "quick"]],
  "test:mutations": [["packages/tools/src/mutations/command.ts"]],
  "test:newest": [["packages/tools/src/newest/command.ts"]],
  format: [["node_modules/@biomejs/biome/bin/biome", "check", "--write"]],
  lint,
  typecheck,
  check: [...lint, ...typecheck],
};

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(2);
}

const [name, ...passedArgs] = process.argv.slice(2);
const steps = commands[name];
if (steps === undefined) {
  fail(`Unknown command "${name}". The commands are: ${Object.keys(commands).join(", ")}`);
}
if (Number.parseInt(process.versions.node, 10) < NEEDED_NODE) {
  fail(
    `Todoke needs Node ${NEEDED_NODE} or later and this is ${process.versions.node}: install it from https://nodejs.org and run the command again.`,
  );
}
const args = withoutDashes(passedArgs);
try {
  ensureInstalled();
} catch (error) {
  fail(error.message);
}

const env = {
  ...process.env,
  // Saves half a second of each start, for 25 MB of disk.
  NODE_COMPILE_CACHE: join(root, "node_modules/.cache/node"),
};
let child;
// Ctrl-C also reaches the child, which decides when to exit.
process.on("SIGINT", () => {});
for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child?.kill(signal));
// A killed npm forwards no signal. The parent process id changes instead.
const parent = process.ppid;
if (process.env.npm_lifecycle_event !== undefined) {
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    child?.kill("SIGTERM");
  }, 500);
  watch.unref();
}
let failedStatus = 0;
// Later steps run even if an earlier one fails, because each finds other faults.
for (const [file, ...stepArgs] of steps) {
  const scriptArgs = [join(root, file), ...stepArgs, ...(file === steps.at(-1)[0] ? args : [])];
  const cwd = file.startsWith("packages/") ? (process.env.INIT_CWD ?? process.cwd()) : root;
  // Without this flag, V8 keeps up to 100 MB more memory for garbage.
  const flags = name === "start" ? ["--max-semi-space-size=2"] : [];
  child = spawn(process.execPath, [...flags, ...scriptArgs], { cwd, env, stdio: "inherit" });
  const status = await new Promise((done) => {
    child.on("exit", (code, signal) => done(code ?? (signal === "SIGINT" ? 130 : 1)));
  });
  if (status === 130) process.exit(status);
  if (failedStatus === 0) failedStatus = status;
}
process.exit(failedStatus);
