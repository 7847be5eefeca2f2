export default $config({
  app: () => ({ name: "shop", home: "aws", removal: "remove", providers: { aws: { region: "eu-central-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");

    const tables = ["Rows", "old-rows"].map((name) => new sst.aws.Dynamo(name, { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } }));
    const environment = { CARRIER_URL: new sst.Secret("CarrierUrl", "placeholder").value };
    const NODE_OPTIONS = `--import "${process.cwd()}/src/sweeper-role.ts"`;
    const club = new Todoke("Club", {
      consumer: { handler: "src/consumer.handler", environment },
      tables,
      onCall: ["night@example.com"],
      transform: { sweeper: { environment: { ...environment, NODE_OPTIONS } } },
    });
    club.subscribe("Mail", { handler: "src/mail.handler", environment, tables });
  },
});
