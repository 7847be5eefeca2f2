// The app of wallets.rehearsals.test.ts. Each event reads a wallet and writes it back.
import { setTimeout as sleep } from "node:timers/promises";
import { defineEvent } from "@todoke/core";
import { createConsumer } from "@todoke/lambda/create-consumer";
import * as z from "zod";
import type { Client } from "./clients.ts";

export function createWalletConsumer(client: Pick<Client, "charge">) {
  const charged = defineEvent({
    type: "wallet.charged",
    schema: z.object({ id: z.string(), wallet: z.string(), yen: z.int() }),
    eventId: ({ id }) => id,
    write: ({ wallet, yen }) => client.charge(wallet, yen, () => sleep(2)),
    notify: ({ yen }) => ({ body: { yen } }),
  });
  return createConsumer({ events: [charged] });
}
