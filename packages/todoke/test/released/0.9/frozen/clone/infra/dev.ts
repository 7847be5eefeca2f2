import { events } from "./events.ts";

// A pane of `sst dev` that sends demo events to this stage when you press Enter.
new sst.x.DevCommand("Producer", {
  link: [events],
  dev: { title: "Producer", command: "npm run produce", autostart: false },
});
