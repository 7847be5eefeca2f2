import { once } from "node:events";
import { existsSync, globSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { killOwn, spawnOwn } from "@todoke/local/base/own-process";
import { isCi } from "@todoke/testing/ci";
import { chromium } from "playwright-core";

/** The headless shell is first, because it needs half the CPU time. */
const commands = [
  ...["chromium-headless-shell", "chrome-headless-shell", "chromium", "chromium-browser"],
  ...["google-chrome", "google-chrome-stable", "chrome", "microsoft-edge", "microsoft-edge-stable"],
  ...["chrome.exe", "msedge.exe"],
];

/** Where Chromium, Chrome and Edge are installed on Linux, macOS and Windows. */
export function usualPlaces(env: NodeJS.ProcessEnv = process.env): readonly string[] {
  const within = (folders: readonly (string | undefined)[], files: readonly string[]) =>
    files.flatMap((file) => folders.flatMap((folder) => (folder ? join(folder, file) : [])));
  return [
    ...within([...(env.PATH ?? "").split(delimiter), "/usr/bin", "/snap/bin"], commands),
    ...within(["/opt"], ["google/chrome/chrome", "microsoft/msedge/msedge"]),
    ...within(
      ["/Applications", join(homedir(), "Applications")],
      ["Chromium", "Google Chrome", "Microsoft Edge"].map(
        (app) => `${app}.app/Contents/MacOS/${app}`,
      ),
    ),
    ...within(
      [env.PROGRAMFILES, env["PROGRAMFILES(X86)"], env.LOCALAPPDATA],
      ["Google/Chrome/Application/chrome.exe", "Microsoft/Edge/Application/msedge.exe"],
    ),
    chromium.executablePath(),
  ];
}

const DOWNLOAD_SECONDS = 90;

export interface Search {
  readonly env?: NodeJS.ProcessEnv;
  readonly places?: readonly string[];
  /** Where a downloaded browser is kept. */
  readonly cacheDirectory?: string;
  /** Called when the download starts. Its signal stops it. */
  readonly downloadLimit?: () => AbortSignal;
}

/**
 * Finds a browser that starts: `CHROMIUM_PATH`, an installed one, or Playwright's download.
 *
 * @returns its executable, or undefined if there is none
 * @throws Error if there is none in CI, where tests must not be skipped
 */
export async function findChromium({
  env = process.env,
  places = usualPlaces(env),
  cacheDirectory = join(import.meta.dirname, "../../../.todoke/browsers"),
  downloadLimit = () => AbortSignal.timeout(DOWNLOAD_SECONDS * 1_000),
}: Search = {}): Promise<string | undefined> {
  // An explicit choice is never replaced by another browser.
  const found = env.CHROMIUM_PATH
    ? await firstThatStarts([env.CHROMIUM_PATH])
    : ((await firstThatStarts([...places, ...executablesIn(cacheDirectory)])) ??
      (await firstThatStarts(await download(env, cacheDirectory, downloadLimit()))));
  if (found === undefined && isCi(env)) throw new Error(noBrowser(env));
  return found;
}

export const noBrowser = ({ CHROMIUM_PATH }: NodeJS.ProcessEnv): string =>
  CHROMIUM_PATH
    ? `CHROMIUM_PATH (${CHROMIUM_PATH}) is not a browser that starts. Set it to Chromium, Chrome or Edge, or unset it.`
    : "No browser was found or could be downloaded. Install Chromium, Chrome or Edge (Debian: sudo apt-get install chromium), or set CHROMIUM_PATH.";

/** A file can exist and not start: a download without system libraries, or Ubuntu's snap stub. */
async function firstThatStarts(paths: readonly string[]): Promise<string | undefined> {
  for (const executablePath of new Set(paths.filter((path) => existsSync(path)))) {
    const browser = await chromium.launch({ executablePath, timeout: 60_000 }).catch(() => {});
    await browser?.close();
    if (browser) return executablePath;
  }
  return undefined;
}

/** Playwright downloads only what the folder lacks. @returns the executables in it */
async function download(env: NodeJS.ProcessEnv, folder: string, limit: AbortSignal) {
  process.stderr.write(
    `No browser is installed. Trying Playwright's download, for at most ${DOWNLOAD_SECONDS} s.\n`,
  );
  const home = dirname(createRequire(import.meta.url).resolve("playwright-core/package.json"));
  const args = [join(home, "cli.js"), "install", "chromium-headless-shell"];
  const installer = spawnOwn(process.execPath, args, {
    env: { ...env, PLAYWRIGHT_BROWSERS_PATH: folder },
    stdio: "ignore",
  });
  limit.addEventListener("abort", () => killOwn(installer));
  await once(installer, "exit");
  // A killed installer leaves its lock, for which the next one would wait.
  rmSync(join(folder, "__dirlock"), { recursive: true, force: true });
  return executablesIn(folder);
}

function executablesIn(folder: string): string[] {
  const pattern = "*/*/{chrome-headless-shell,headless_shell}{,.exe}";
  return globSync(pattern, { cwd: folder }).map((file) => join(folder, file));
}
