// The consumer that `bench/send.ts` measures. It gets the events of `bench-send-producer.ts`.
import { createConsumer } from "@todoke/lambda/create-consumer";
import { database } from "@todoke/postgres/pg";
import { pool } from "./bench-postgres-rows.ts";
import { counterRaised } from "./bench-send-event.ts";

export const handler = createConsumer({ events: [counterRaised], database: database(pool) });
