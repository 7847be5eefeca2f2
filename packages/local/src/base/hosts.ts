// Decides by its spelling whether a host is local. It asks no DNS server, so a tunnel looks local.
import { BlockList, isIP, isIPv6 } from "node:net";
import { win32 } from "node:path";

/** A connection to `0.0.0.0` or `::` also reaches this machine. */
const loopback = new BlockList();
loopback.addSubnet("127.0.0.0", 8);
loopback.addAddress("0.0.0.0");
loopback.addAddress("::1", "ipv6");
loopback.addAddress("::", "ipv6");

const LOCAL_NAMES = ["localhost.localdomain", "host.docker.internal"];

/**
 * Gives each host one spelling: lower case, no final dot, and an IP address in its usual form. The
 * system's resolver reads `3221225985` and `0xc0.0.2.1` as `192.0.2.1`, and so does an HTTP URL.
 *
 * @returns undefined if the text is not a host name or an IP address, for example if it has a port
 */
export function normalizeHost(text: string): string | undefined {
  const bare = withoutBrackets(text);
  if (!isIPv6(bare) && /[:/\\?#@]/.test(bare)) return undefined;
  const url = URL.parse(`http://${isIPv6(bare) ? `[${bare}]` : bare}`);
  const host = withoutBrackets(url?.hostname ?? "").replace(/\.$/, "");
  return /^[\w.:-]+$/.test(host) ? host : undefined;
}

/** Whether it is a Unix socket, this machine, or a service of Docker Compose or CI. */
export function isLocalHost(text: string): boolean {
  // Windows' rule also accepts `/tmp`. `@` begins an abstract socket of Linux.
  if (win32.isAbsolute(text) || text.startsWith("@")) return true;
  const host = normalizeHost(text);
  if (host === undefined) return false;
  if (isIP(host)) return loopback.check(host, isIPv6(host) ? "ipv6" : "ipv4");
  return !host.includes(".") || host.endsWith(".localhost") || LOCAL_NAMES.includes(host);
}

const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, "$1");
