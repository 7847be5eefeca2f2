// The process in which `npm start` runs the example's API. It tells its parent the port.
import { createAdaptorServer } from "@hono/node-server";
import { app } from "@todoke/functions/server";
import { listen } from "@todoke/local/base/server";

const PORT = 4_690;

const port = await listen(createAdaptorServer({ fetch: app.fetch }), [PORT, 0]);
process.send?.(port);
