export * from "@todoke/lambda/slack-webhook";
