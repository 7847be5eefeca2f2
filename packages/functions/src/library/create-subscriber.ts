export * from "@todoke/lambda/create-subscriber";
