import * as domain from "@todoke/domain";
import { createConsumer } from "./library/create-consumer.ts";

/** The domain exports `events`, and any other option of `createConsumer` under its name. */
export const handler = createConsumer(domain);
