import { readFileSync } from "node:fs";
import { createSubscriber } from "@todoke/functions/create-subscriber";
import { handler } from "./consumer.ts";

// Functions whose wrappers read `Records[0]`. The file `FAULT_FILE` names what else is wrong.

const has = (fault: string) => readFileSync(process.env.FAULT_FILE ?? "", "utf8") === fault;

if (has("throws at its start")) throw new ReferenceError("Stripe is not defined");

const wrap =
  <Rest extends unknown[]>(inner: (event: never, ...rest: Rest) => unknown) =>
  async (event: never, ...rest: Rest) => {
    const body = JSON.parse(Object(event).Records[0].body);
    if (has("needs a real message")) JSON.parse(body.Message);
    const result = await inner(event, ...rest);
    return has("drops the result") ? undefined : result;
  };

export const consumer = wrap(handler);

export const mailer = wrap(
  createSubscriber({
    name: "mailer",
    inbox: "MailerInbox",
    on: async () => void process.stdout.write('{"service":"mailer","warning":"handler ran"}\n'),
  }),
);
