import { isReceiptKey } from "./receipt.ts";
import { isTimerKey } from "./timer.ts";

/** Whether an item of the inbox is an event's row. The table also holds receipts and timers. */
export const isRowKey = (key: string): boolean => !isReceiptKey(key) && !isTimerKey(key);
