import { expect, test } from "vitest";
import { eventOf } from "../../test/receive.ts";
import type { PreparedEvent, SqlResult } from "../recording/prepared-event.ts";

/** Its SQL function changes the payload, reads a field of the message, and gives the notification. */
function prepareSqlEvent() {
  const app = {
    notify: undefined,
    notifyAfter: (result: string) => ({ body: result }),
    write: (payload: { tips: number[] }, { message }: { message: { body: object } }) => [
      {
        params: () => ({}),
        createSqlRecorder: () => ({}),
        run: () => `${Object(message.body).action} ${payload.tips.pop()}`,
      },
    ],
  };
  return eventOf(app as never, { type: "t", action: "pay", data: { tips: [1, 2] } });
}

const runSql = (event?: PreparedEvent) => Object(event?.sql?.write).run();
const inboxRow = (result?: SqlResult) => Object(result).event.writes[0].item.Put.Item;

test("a prepared event never changes: each later state of it is a new value", async () => {
  const first = prepareSqlEvent();
  const before = JSON.stringify(first);

  const finished = inboxRow(await first.sql?.finish?.(runSql(first)));
  expect(finished.notification.M.body).toEqual({ S: "pay 2" });
  expect(finished.digest.S.split(" ")).toHaveLength(3);
  expect(first.digest?.split(" ")).toHaveLength(2);

  const stored = { digest: "stored", notification: { body: "pay 9" } };
  expect(inboxRow(first.sql?.resume?.(stored))).toMatchObject({
    digest: { S: "stored" },
    notification: { M: { body: { S: "pay 9" } } },
  });

  expect(runSql(first.sql?.nextAttempt?.())).toBe("pay 2");
  expect(JSON.stringify(first)).toBe(before);
});
