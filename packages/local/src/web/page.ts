import type { ApiContext } from "@todoke/api/base/context";
import { createHost } from "@todoke/api/http/host";
import { createPage } from "@todoke/functions/page";
import { messageOf } from "../base/usage-error.ts";
import { escapeXml } from "../faults/wire.ts";

/**
 * Serves the page as the deployed function does, or a placeholder while there is no build.
 *
 * @param building resolves to the folder of the built page
 */
export function servePage(
  building: Promise<string>,
  log: ApiContext["log"],
): (request: Request) => Response | Promise<Response> {
  let answer: (request: Request) => Response | Promise<Response> = () => placeholder(503, BUILDING);
  building.then(
    (folder) => {
      answer = createHost(log).route("/", createPage(folder)).fetch;
    },
    (error: unknown) => {
      answer = createHost(log).all("*", (http) => {
        http.error = new Error(`The page could not be built: ${messageOf(error)}`);
        return placeholder(500, `${FAILED}<pre>${escapeXml(messageOf(error))}</pre>`);
      }).fetch;
    },
  );
  return (request) => answer(request);
}

const placeholder = (status: number, html: string): Response =>
  new Response(
    `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>Todoke</title>${html}`,
    {
      status,
      headers: { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" },
    },
  );

// Reloads itself without a script.
const BUILDING =
  '<meta http-equiv="refresh" content="1"><h1>Todoke</h1><p>The page is being built, which takes some seconds the first time. It will appear here.</p>';

const FAILED =
  "<h1>Todoke</h1><p>The page could not be built. The system and its API at <code>/api</code> still work. Fix this error and start again:</p>";
