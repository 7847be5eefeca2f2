import { randomInt } from "node:crypto";
import { createServer } from "node:http";
import { close, listen } from "@todoke/local/base/server";

const PORTS_PER_WORKER = 1_000;
/**
 * Up to 12 test workers each have their own range within 20,000 to 31,999. For port 0, Linux
 * chooses from 32,768 up, and macOS and Windows from 49,152.
 */
const firstPort = 20_000 + (Number(process.env.VITEST_POOL_ID ?? 0) % 12) * PORTS_PER_WORKER;
/** Random, because another test run on this machine has workers with the same numbers. */
let nextOffset = randomInt(PORTS_PER_WORKER);

/**
 * A port on 127.0.0.1 for a process that listens later. Each call returns another one.
 *
 * It does not ask for port 0. Once that port is closed, the system can give it to any other server
 * of the tests, and `todoke start` needs seconds before it listens.
 */
export async function findFreePort(): Promise<number> {
  const candidates = Array.from(
    { length: 10 },
    () => firstPort + (nextOffset++ % PORTS_PER_WORKER),
  );
  const probe = createServer();
  const port = await listen(probe, candidates);
  await close(probe);
  return port;
}
