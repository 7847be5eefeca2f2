// `npm run prove` keeps a file for each stage that it has begun and not removed. If a run is
// killed, the next run finds the file, and prints how to remove the stage.
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import { findProcess } from "@todoke/local/base/own-process";
import { UsageError } from "@todoke/local/base/usage-error";
import type { Account } from "./account.ts";
import { appFolder } from "./program.ts";

const toStageFile = (stage: string): string => `.sst/open-stages/${stage}.json`;

const quoteForShell = (text: string): string =>
  /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/**
 * @returns for each stage that an earlier run has left, the command that removes it
 * @throws UsageError if a run is still going, because two would share SST's build folder
 */
export const readOpenStages = (): string[] =>
  globSync(toStageFile("*"), { cwd: appFolder }).map((file) => {
    const { pid, removal } = asObject(parseJson(readFileSync(join(appFolder, file), "utf8")));
    if (!findProcess(Number(pid))?.commandLine.includes("prove")) return String(removal);
    throw new UsageError(`Another proof is running in this folder (process ${pid}). Wait for it.`);
  });

/** @returns the command that removes the stage, and then its file */
export function addOpenStage({ id, region }: Account, stage: string): string {
  // Another run may have started while this one waited for the user's confirmation.
  readOpenStages();
  const profile = process.env.AWS_PROFILE
    ? `AWS_PROFILE=${quoteForShell(process.env.AWS_PROFILE)} `
    : "";
  // Not `sst remove` itself, which could find another account. The shell's Node may be too old.
  const program = [process.execPath, join(appFolder, "src/remove-command.ts")].map(quoteForShell);
  const removal = `${profile}AWS_REGION=${region} ${program.join(" ")} ${stage}`;
  const file = join(appFolder, toStageFile(stage));
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ pid: process.pid, accountId: id, removal }));
  return removal;
}

/** @throws UsageError if no run has left this stage, or if a run is still going */
export function readStageAccountId(stage: string): string {
  readOpenStages();
  const file = join(appFolder, toStageFile(stage));
  if (!existsSync(file)) throw new UsageError(`No run has left a stage "${stage}" in this folder.`);
  return String(asObject(parseJson(readFileSync(file, "utf8"))).accountId);
}

export const forgetStage = (stage: string): void =>
  rmSync(join(appFolder, toStageFile(stage)), { force: true });
