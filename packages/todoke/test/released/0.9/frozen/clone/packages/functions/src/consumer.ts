import * as domain from "@todoke/domain";
import { createConsumer } from "todoke";

/**
 * The consumer's Lambda handler. `@todoke/domain` is the app's module. It exports `events`, and any
 * other option of `createConsumer` under that option's name.
 */
export const handler = createConsumer(domain);
