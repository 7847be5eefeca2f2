/// <reference path="./.sst/platform/config.d.ts" />

// What version 0.8 added: the recipe for timers, with its tables, its cron and its alarm.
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

    const sender = new sst.aws.Function("SendTimers", { handler: "src/timers.handler", link: [events, timers], timeout: "1 minute" });
    new sst.aws.CronV2("EveryMinute", { schedule: "rate(1 minute)", function: sender.arn });
    const onCall = events.alarmTopic ? [events.alarmTopic.arn] : [];
    new aws.cloudwatch.MetricAlarm("TimersFailing", {
      alarmDescription: "Timers are not sent. Read the log of SendTimers.",
      namespace: "AWS/Lambda",
      metricName: "Errors",
      dimensions: { FunctionName: sender.name },
      statistic: "Sum",
      period: 60,
      evaluationPeriods: 5,
      comparisonOperator: "GreaterThanThreshold",
      threshold: 0,
      treatMissingData: "breaching",
      alarmActions: onCall,
      okActions: onCall,
    });
  },
});
