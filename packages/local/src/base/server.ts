import { once } from "node:events";
import type { Server as HttpServer } from "node:http";
import type { AddressInfo, Server } from "node:net";

/** Listens on the first of the ports that is free; 0 is any. @returns the port */
export async function listen(
  server: Server,
  [port, ...others]: readonly number[] = [0],
  host = "127.0.0.1",
): Promise<number> {
  try {
    await once(server.listen(port, host), "listening");
    // A TCP server's address is always an AddressInfo.
    return (server.address() as AddressInfo).port;
  } catch (error) {
    if (others.length === 0) throw error;
    return listen(server, others, host);
  }
}

/** Frees the port, and breaks the open connections. */
export async function close(server: HttpServer): Promise<void> {
  const closed = once(server.close(), "close");
  server.closeAllConnections();
  await closed;
}
