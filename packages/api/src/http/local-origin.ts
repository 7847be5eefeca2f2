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
export function isCrossSite({
  host = "",
  origin,
}: {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}): boolean {
  const isLoopback = /^(?:(?:[\w-]+\.)*localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d{1,5})?$/i.test(
    host,
  );
  return (
    !isLoopback || (origin !== undefined && origin.toLowerCase() !== `http://${host.toLowerCase()}`)
  );
}
