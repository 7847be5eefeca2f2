import { serveStatic } from "@hono/node-server/serve-static";
import { Hono } from "hono";
import { secureHeaders } from "hono/secure-headers";

const self = ["'self'"];
const none = ["'none'"];

const headers = secureHeaders({
  // No inline scripts or styles. Payloads are untrusted: if one were ever rendered as markup, it
  // could not run.
  contentSecurityPolicy: {
    defaultSrc: none,
    scriptSrc: self,
    styleSrc: self,
    connectSrc: self,
    imgSrc: ["'self'", "data:"],
    fontSrc: self,
    baseUri: none,
    formAction: none,
    frameAncestors: none,
  },
  strictTransportSecurity: "max-age=63072000; includeSubDomains",
  xFrameOptions: "DENY",
});

/**
 * Serves the dashboard. Any path that is not a file is a route of the page and gets `index.html`.
 *
 * @param root the folder of the built page
 */
export function createPage(root: string): Hono {
  return new Hono()
    .use(headers)
    .use(async (context, next) => {
      await next();
      // Only files under `assets` have a content hash in their name.
      const isImmutable = context.res.ok && context.req.path.startsWith("/assets/");
      context.header(
        "cache-control",
        isImmutable ? "public, max-age=31536000, immutable" : "no-cache",
      );
    })
    .get("/assets/*", serveStatic({ root }), (context) => context.notFound())
    .get("*", serveStatic({ root }))
    .get("*", serveStatic({ root, path: "index.html" }));
}
