/// <reference path="./.sst/platform/config.d.ts" />

// What version 0.7 added: three alarms, inputs in `jwt`, and settings that did not deploy before.
export default $config({
  app: () => ({ name: "shop", home: "aws", removal: "remove", providers: { aws: { region: "eu-central-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");

    $transform(aws.sqs.Queue, (args) => {
      if (args) args.tags = { team: "shop" };
    });

    const tables = ["Rows", "old-rows"].map((name) => new sst.aws.Dynamo(name, { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } }));
    const environment = { CARRIER_URL: new sst.Secret("CarrierUrl", "placeholder").value };
    const issuer = $output("https://login.example.com");
    const NODE_OPTIONS = `--import "${process.cwd()}/src/sweeper-role.ts"`;
    const club = new Todoke(
      "Club",
      {
        consumer: { handler: "src/consumer.handler", environment },
        tables,
        fifo: undefined,
        onCall: ["night@example.com"],
        dashboard: {
          router: false,
          jwt: { issuer, jwksUrl: $interpolate`${issuer}/keys`, audience: $output("shop"), algorithms: ["RS256"], roleClaim: "roles", roles: { staff: "viewer" } },
        },
        transform: { sweeper: $app.stage === "local" ? { environment: { ...environment, NODE_OPTIONS } } : undefined },
      },
      { protect: true },
    );
    club.subscribe("Mail", { handler: "src/mail.handler", environment, tables, timeout: undefined });
    new sst.aws.Function("Hooks", { handler: "src/hooks.handler", url: true, link: [club] });
  },
});
