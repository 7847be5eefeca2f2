import type { RegistryOptions } from "todoke";
import { documentUploaded } from "./document-uploaded.ts";
import { orderPaid } from "./order-paid.ts";
import { orderPlaced } from "./order-placed.ts";

/** Every event type that the consumer accepts: add yours here. */
export const events = [orderPlaced, orderPaid, documentUploaded];

/** Only orders arrive without a type. Other options of `createConsumer` can be exported here too. */
export const typeOf: RegistryOptions["typeOf"] = () => orderPlaced.type;
