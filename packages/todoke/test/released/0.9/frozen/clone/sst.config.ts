/// <reference path="./.sst/platform/config.d.ts" />

// SST refuses imports at the top of this file, so they are in run().
export default $config({
  app({ stage }) {
    // `sst remove` is refused for production. It removes every other stage completely.
    const isProduction = stage === "production";
    return {
      name: "todoke",
      home: "aws",
      removal: isProduction ? "retain" : "remove",
      protect: isProduction,
      // Choose it before the first deploy. If the shell chose the region, a deploy from another
      // shell could create a second production.
      providers: { aws: { region: "ap-northeast-1" } },
      // SST would write its types beside every package.
      types: { ignore: ["infra", "packages"] },
    };
  },
  async run() {
    await import("./infra/version.ts");
    const { events } = await import("./infra/events.ts");
    await import("./infra/subscribers.ts");
    const { server } = await import("./infra/server.ts");
    if ($dev) await import("./infra/dev.ts");
    return {
      dashboard: events.url,
      sendEventsTo: events.queue.url,
      subscribeTo: events.topic.arn,
      api: server.url,
    };
  },
});
