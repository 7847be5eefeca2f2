import { createHash } from "node:crypto";
import type { ApiContext } from "@todoke/api/context";
import { createHost } from "@todoke/api/host";
import { createPage } from "@todoke/lambda/page";
import { messageOf } from "../base/usage-error.ts";
import { escapeXml } from "../faults/wire.ts";

/**
 * Serves the dashboard's page as the deployed function does, or a placeholder while there is no
 * build.
 *
 * @param building resolves to the folder of the built page
 */
export function servePage(
  building: Promise<string>,
  log: ApiContext["log"],
): (request: Request) => Response | Promise<Response> {
  let respond: (request: Request) => Response | Promise<Response> = () =>
    createPlaceholder(503, RELOAD, STARTING);
  building.then(
    (folder) => {
      respond = createHost(log).route("/", createPage(folder)).fetch;
    },
    (error: unknown) => {
      respond = createHost(log).all("*", (http) => {
        http.error = new Error(`The page could not be built: ${messageOf(error)}`);
        return createPlaceholder(500, "", `${FAILED}<pre>${escapeXml(messageOf(error))}</pre>`);
      }).fetch;
    },
  );
  return (request) => respond(request);
}

/** The dashboard's colours. Its own styles are not built yet. */
const STYLE = `
:root { color-scheme: light dark; font: 0.875rem/1.5 system-ui, sans-serif }
body { display: grid; place-content: center; min-height: 100dvh; margin: 0; background: light-dark(#f6f5f1, #0f1218); color: light-dark(#1c2028, #e8eaf0) }
main { max-width: 40rem; margin: 1rem; padding: 2rem; border: 1px solid light-dark(#e4e1d9, #272d39); border-radius: 12px; background: light-dark(#fff, #161a22) }
h1 { margin: 0; color: light-dark(#2a4d8f, #a3bdf2); font-size: 1.25rem }
p { margin: 0.75rem 0 0 }
pre { white-space: pre-wrap; overflow-wrap: anywhere }`;

const POLICY = `default-src 'none'; style-src 'sha256-${createHash("sha256").update(STYLE).digest("base64")}'; frame-ancestors 'none'`;

const createPlaceholder = (status: number, head: string, body: string): Response =>
  new Response(
    `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">${head}<title>Todoke</title><style>${STYLE}</style><main><h1>Todoke</h1>${body}</main>`,
    {
      status,
      headers: {
        "content-type": "text/html; charset=utf-8",
        "cache-control": "no-store",
        "content-security-policy": POLICY,
      },
    },
  );

// Reloads the page without a script.
const RELOAD = '<meta http-equiv="refresh" content="1">';

const STARTING =
  '<p>The dashboard is starting. It appears here in a few seconds.</p><p lang="ja">ダッシュボードを起動しています。数秒後に表示されます。</p>';

const FAILED =
  "<p>The page could not be built. The system and its API at <code>/api</code> still work. Fix this error and start again:</p>";
