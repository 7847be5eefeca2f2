// What event definitions import. The functions import the other modules of core directly.
export {
  type BusinessWrite,
  check,
  type TransactItem,
  unlessSuperseded,
  type WriteInput,
} from "./business-write.ts";
export type { DecodeContext } from "./decode.ts";
export {
  defineEvent,
  type EventContext,
  type EventDefinition,
  type EventType,
  type RegistryOptions,
} from "./event.ts";
export type { Message } from "./message.ts";
export type {
  NotificationContent,
  NotificationContent as NotificationParts,
} from "./notification.ts";
export type { NoticeHandlers, NotificationHandlers } from "./subscriber.ts";
export type { Table, Tables } from "./tables.ts";
