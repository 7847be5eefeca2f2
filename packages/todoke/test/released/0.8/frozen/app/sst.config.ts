export default $config({
  app: () => ({ name: "shop", home: "aws", removal: "remove", providers: { aws: { region: "eu-central-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");

    const bookings = new sst.aws.Dynamo("Bookings", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    const timers = new sst.aws.Dynamo("Timers", { fields: { pk: "string", sk: "string" }, primaryIndex: { hashKey: "pk", rangeKey: "sk" } });
    const rows = new sst.aws.Dynamo("Rows", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    const events = new Todoke("Club", { consumer: "src/consumer.handler", tables: [bookings, timers, rows], onCall: ["oncall@example.com"] });
    const environment = { CARRIER_URL: new sst.Secret("CarrierUrl", "placeholder").value };
    events.subscribe("Mail", { handler: "src/mail.handler", environment, tables: [rows], maximumConcurrency: 2 });

    new sst.aws.Function("SendTimers", { handler: "src/timers.handler", link: [events, timers], timeout: "1 minute" });
  },
});
