/// <reference path="./.sst/platform/config.d.ts" />

export default $config({
  app: () => ({ name: "shop", home: "aws", removal: "remove", providers: { aws: { region: "eu-central-1" } } }),
  async run() {
    const { Todoke } = await import("todoke/sst");

    const rows = new sst.aws.Dynamo("Rows", { fields: { pk: "string" }, primaryIndex: { hashKey: "pk" } });
    const environment = { CARRIER_URL: new sst.Secret("CarrierUrl", "placeholder").value };
    const base = { consumer: { handler: "src/consumer.handler", environment }, tables: [rows] };
    const mail = { handler: "src/mail.handler", environment, tables: [rows] };
    new Todoke("Club", { ...base, onCall: ["oncall@example.com"] }).subscribe("Mail", mail);
    if ($app.stage !== "production") return;

    // The other resources that a stage can have.
    const alerts = { topic: new sst.aws.SnsTopic("Alerts") };
    new Todoke("Seats", { ...base, fifo: true, dashboard: { router: false }, alerts }).subscribe("Usher", mail);
    const deadLetterQueue = new sst.aws.Queue("OwnLetters");
    const queue = new sst.aws.Queue("OwnQueue", { visibilityTimeout: "200 seconds", dlq: { queue: deadLetterQueue.arn, retry: 1000 } });
    new Todoke("Own", { ...base, queue, deadLetterQueue, topic: new sst.aws.SnsTopic("OwnTopic"), dashboard: false });
  },
});
