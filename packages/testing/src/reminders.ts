// Events for tests of timers: `reminders.set` sets one timer for each `reminder.due`.
import { defineEvent, timer } from "@todoke/core";
import { createRegistry } from "@todoke/core/definition/event";
import * as z from "zod";

const Reminder = z.object({
  id: z.string(),
  /** Epoch milliseconds. */
  at: z.number(),
  note: z.string().optional(),
  /** How many more reminders follow this one. */
  repeats: z.number().default(0),
  /** Each is due this long after the previous one is recorded. By default, all have the same time. */
  everyMilliseconds: z.number().optional(),
});
export type Reminder = z.input<typeof Reminder>;

const dueShape = {
  type: "reminder.due",
  schema: Reminder,
  eventId: ({ id, repeats }: z.output<typeof Reminder>) => (repeats > 0 ? `${id}/${repeats}` : id),
};

const reminderDue = defineEvent({
  ...dueShape,
  write({ id, at: previous, repeats, everyMilliseconds }, { recordedAt }) {
    const at = everyMilliseconds ? Date.parse(recordedAt) + everyMilliseconds : previous;
    const next = { id, at, repeats: repeats - 1, everyMilliseconds };
    return repeats > 0 ? [timer(new Date(at), dueShape, next)] : [];
  },
  notify: ({ id }) => ({ body: { id } }),
});

const remindersSet = defineEvent({
  type: "reminders.set",
  schema: z.object({ id: z.string(), reminders: z.array(Reminder) }),
  eventId: ({ id }) => id,
  write: ({ reminders }) =>
    reminders.map((reminder) => timer(new Date(reminder.at), reminderDue, reminder)),
});

export const reminderEvents = [remindersSet, reminderDue];
export const reminderRegistry = createRegistry(reminderEvents);

/** The body of a message that sets these timers. */
export const buildReminders = (id: string, ...reminders: readonly Reminder[]) => ({
  type: "reminders.set",
  data: { id, reminders },
});

/** Bodies that set this many timers together, with the ids `PREFIX-0` and so on. */
export function buildManyReminders(prefix: string, count: number, at: number, note?: string) {
  const all = Array.from({ length: count }, (_, index) => ({ id: `${prefix}-${index}`, at, note }));
  return Array.from({ length: Math.ceil(count / 50) }, (_, index) =>
    buildReminders(`set-${prefix}-${index}`, ...all.slice(50 * index, 50 * (index + 1))),
  );
}
