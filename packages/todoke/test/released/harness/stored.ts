// Gives a system the data that a release has stored.
import { existsSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { shell } from "@todoke/testing/shell";
import type { App } from "./app.ts";
import { frozenJson, frozenPath, frozenText, type Json } from "./frozen.ts";
import type { System } from "./system.ts";

/**
 * Unpacks the folder `state`. Its time continues where it stopped, so that nothing expires.
 *
 * @param prefix of the frozen files
 */
export async function unpackState(app: App, prefix = ""): Promise<void> {
  const { release, folder, path } = app;
  await shell(folder, `tar xzf "${frozenPath(release, `${prefix}state.tar.gz`)}"`);
  const { stoppedAt, madeAt } = frozenJson(release, `${prefix}expected.json`);
  if (stoppedAt !== undefined) {
    // The file holds how far the clock is ahead.
    writeFileSync(path("state/clock"), String(Date.parse(stoppedAt) - Date.now()));
  }
  if (madeAt === undefined) return;
  const milliseconds = Date.now() - Date.parse(madeAt);
  moveQueuedMessages(app, milliseconds);
  shiftClockMoves(app, milliseconds);
}

/** Since 0.7, each move of the clock is stored with the machine's time, as the queued messages are. */
function shiftClockMoves({ path, read }: App, milliseconds: number): void {
  const file = "state/clock-moves.json";
  if (!existsSync(path(file))) return;
  const moves = JSON.parse(read(file)).map(({ at, aheadBefore }: Json) => ({
    at: at + milliseconds,
    aheadBefore: aheadBefore - milliseconds,
  }));
  writeFileSync(path(file), JSON.stringify(moves));
}

/** The queued messages keep their age. */
export function moveQueuedMessages({ path }: App, milliseconds: number): void {
  const queues = new DatabaseSync(path("state/queues/fauxqs.db"));
  queues.exec(`update sqs_messages set sent_timestamp = sent_timestamp + ${milliseconds},
    approximate_first_receive_timestamp = approximate_first_receive_timestamp + ${milliseconds}`);
  queues.close();
}

/**
 * Replaces tables with those of `postgres.sql`. Call it after the start, so that the local system
 * cannot migrate them. The consumer of a stored state is still paused then.
 */
export async function loadPostgres(
  { app, query }: System,
  tables = "todoke_receipts",
): Promise<void> {
  await query(`drop table if exists ${tables}; ${frozenText(app.release, "postgres.sql")}`);
}
