import type { IncomingHttpHeaders } from "node:http";

const LOOPBACK = /^(?:(?:[\w-]+\.)*localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i;

/** @param host a name or an address, with or without a port */
export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

/**
 * Whether a request comes from another site's page. Local servers have no authentication, so they
 * all refuse such requests.
 *
 * Another site can post a form here: then its name is in `Origin`. It can also point its own name
 * at this machine: then its name is in `Host`. Another port on this machine counts as another site.
 * Clients that are not browsers send no `Origin`.
 *
 * @see https://en.wikipedia.org/wiki/DNS_rebinding
 */
export function isCrossSite(headers: Pick<IncomingHttpHeaders, "host" | "origin">): boolean {
  const { host = "", origin } = headers;
  if (!isLoopback(host)) return true;
  return origin !== undefined && origin.toLowerCase() !== `http://${host.toLowerCase()}`;
}
