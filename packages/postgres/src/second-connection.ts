// Notices a function that uses `db` instead of `tx`, if its client has no guarded pool to refuse that.
import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Attempt } from "./attempt.ts";
import { isWrite, readEffects } from "./sql-text.ts";

const FROM_TABLE = /\bfrom\s+[^\s(]+(?![^\s(]|\s*\()/i;

/** Call it when the function has ended. It ends the watch of `attempt.outsideQueries`. */
export function noteOutsideQueries(attempt: Attempt): void {
  const { outsideQueries, gate } = attempt;
  const texts = outsideQueries?.end() ?? [];
  const reads = texts.filter((text) => readEffects(text).steps.includes("read"));
  gate.access.hasReadOutside = reads.length > 0;
  const hasWritten = texts.some(isWrite);
  // A SELECT without a table calls a function, which can write too.
  attempt.mayHaveWrittenOutside = hasWritten || reads.some((text) => !FROM_TABLE.test(text));
  if (hasWritten || (attempt.mayHaveWrittenOutside && gate.mistake))
    attempt.warn({ code: "sql_second_connection", cause: gate.mistake ?? "" });
}

const SILENCES_MILLISECONDS = [3_000, 2_000];
const PING_MILLISECONDS = 300;

/**
 * Whether the function waits for a second connection that it will never get. It has used `db`
 * instead of `tx`, and this transaction holds the pool's only connection.
 *
 * The sign is that it sends nothing for five seconds, while a test query on `tx` is answered at
 * once. Behind a slow statement or during an outage, that query gets no quick response.
 */
export async function isBlocked(
  writing: Promise<unknown>,
  ping: () => PromiseLike<unknown>,
  { attempt, listSockets }: { attempt: Attempt; listSockets: () => readonly Socket[] },
): Promise<boolean> {
  const countSentBytes = () => listSockets().reduce((sum, socket) => sum + socket.bytesWritten, 0);
  const finished = writing.then(() => true);
  const finishesIn = (milliseconds: number) =>
    Promise.race([finished, delay(milliseconds, false, { ref: false })]);
  if (await finishesIn(1_000)) return false;
  for (const silence of SILENCES_MILLISECONDS) {
    const bytesBefore = countSentBytes();
    if (await finishesIn(silence)) return false;
    // With 0 bytes, no known socket has ever sent anything, so silence proves nothing.
    if (bytesBefore === 0 || countSentBytes() !== bytesBefore || attempt.phase === "ended")
      return false;
    const answered = ping().then(
      () => true,
      () => false,
    );
    if (!(await Promise.race([answered, delay(PING_MILLISECONDS, false)]))) return false;
  }
  return true;
}
