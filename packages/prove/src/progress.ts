// The progress lines of `npm run prove`. Each begins with the time since the start.

const startedAt = Date.now();
let lastSaidAt = startedAt;

export const minutesSoFar = (): number => Math.ceil((Date.now() - startedAt) / 60_000);

export function say(text: string): void {
  lastSaidAt = Date.now();
  const seconds = Math.round((lastSaidAt - startedAt) / 1_000);
  const clock = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  process.stdout.write(`${clock.padStart(5)}  ${text}\n`);
}

/** For a long step. It says nothing if another line is less than 20 seconds old. */
export function sayNowAndThen(text: string): void {
  if (Date.now() - lastSaidAt >= 20_000) say(`  ${text}`);
}
