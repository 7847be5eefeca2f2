// Records the files of `frozen` with today's package. ../README.md says how to use it for a new release.

import { describe, test } from "vitest";
import { order, quote } from "../0.4/producers.ts";
import { useApp } from "../harness/app.ts";
import { useCarrier } from "../harness/carrier.ts";
import type { Json } from "../harness/frozen.ts";
import { createProcess } from "../harness/process.ts";
import { readComponent } from "../harness/read.ts";
import {
  recordJson,
  recordOpenapi,
  recordPostgres,
  recordState,
  recordWarningCodes,
} from "../harness/record.ts";
import { useStage } from "../harness/stage.ts";
import { createSystem, WITH_DATABASE } from "../harness/system.ts";
import { until } from "../harness/until.ts";
import {
  createShop,
  createTables,
  feesTable,
  named,
  notices,
  retryOf,
  sales,
  sendByRoute,
  topUp,
  undeliveredOf,
} from "./producers.ts";

const app = useApp("0.6");
const carrier = useCarrier(app);
const reason = "made for a later version to open";

describe("interfaces", () => {
  const stage = useStage(app);

  test("warning-codes.txt", () => recordWarningCodes(app));

  test("openapi.json", async () => {
    const running = createProcess(app, "state-openapi");
    await running.start("Club");
    await recordOpenapi(running);
    await running.stop();
  });

  test("deployed.json", async () => {
    await stage.deploy();
    recordJson(app, "deployed.json", stage.lasting(), 1);
  });
});

test("data: state.tar.gz, postgres.sql and expected.json", async () => {
  // Club runs alone first, and so gets the plain names. Mail has all its handlers, and tries two notifications.
  app.setSecret("Removed", "none");
  const alone = createSystem(app);
  await alone.start("Club", ...WITH_DATABASE);
  // The engine deletes expired rows by the machine's time. So the data is stored twenty years ahead.
  for (let n = 0; n < 18; n++) await alone.post("/sandbox/clock", { seconds: 400 * 86_400 });
  for (const id of ["gift", "card"]) carrier.faults.set(`wrap/${id}`, "600");
  await alone.send(...named("gift.sent", "gift"), ...named("card.sent", "card"));
  for (const id of ["gift", "card"]) await retryOf(alone, id);
  await alone.stop();

  // A deploy has removed both handlers.
  const club = createShop(app);
  await club.startAll(["gift.sent", "card.sent"]);
  const { ledger, seats } = club;
  const { get, post, send, reaches, letterOf } = club;
  const { query, dynamodb, isLogged, alertsNaming, afterSweeps } = club;
  const job = (action: string, { message_id }: Json) =>
    post("/jobs", { action, letters: { message_ids: [message_id] }, reason });
  for (const id of ["gift", "card"]) await undeliveredOf(club, id, "handler_removed");

  // Merged events. One id in all three inboxes, a notification that was sent again, and a dead letter of Ledger.
  carrier.faults.set("mail/shared", "gives up");
  carrier.faults.set("ledger/refused", "gives up");
  await send(...sales, order("shared"));
  await sendByRoute(club, "Seats/shared", "Ledger/refused");
  const givenUp = await undeliveredOf(club, "shared", "subscriber_gave_up");
  carrier.faults.delete("mail/shared");
  await job("undelivered.resend", givenUp);
  for (const id of ["audit-shared", ...sales.map(({ data }) => data.id)])
    await reaches(id, "no_notification");
  await seats.reaches("shared", "sent");
  await ledger.letterOf("refused");

  // One of two events in an envelope of SNS is a dead letter.
  carrier.faults.set("notice/refused", "gives up");
  await send(notices);
  await letterOf("M-1/refused");

  // Mail has declined a fee, and given up. Its row is free now. Of another fee, only Postgres has Mail's receipt.
  await createTables(club);
  await query("insert into fees values ('fee-declined')");
  carrier.faults.set("declined/fee-declined", "gives up");
  await send(...named("fee.due", "fee-declined", "fee-paid"));
  await undeliveredOf(club, "fee-declined", "subscriber_gave_up");
  await isLogged({ service: "Mail", event_id: "fee-paid", outcome: "done" });
  await query("delete from fees where id = 'fee-declined'");
  await dynamodb("DeleteItem", {
    TableName: "MailInbox",
    Key: { event_id: { S: "Mail/fee-paid" } },
    ConditionExpression: "attribute_exists(done_at)",
  });

  // Two warnings and a misspelled handler, each with its alert.
  await send(...named("stock.counted", "stock"), ...named("coupon.asked", "coupon"));
  for (const name of ["stock.counted", "coupon.asked", "refund.issued"])
    await afterSweeps(`an alert names ${name}`, () => alertsNaming(name).length);

  // These wait after RetryAfter: an event, a redrive, and a declined charge whose wallet is full now.
  carrier.faults.set("load/redriven", "gives up");
  await send(quote("redriven"));
  const letter = await letterOf("redriven");
  for (const path of ["load/waits", "load/redriven", "declined/charge"])
    carrier.faults.set(path, "900");
  await job("dead_letters.redrive", letter);
  await send(quote("waits"), ...named("charge.due", "charge"));
  for (const id of ["waits", "redriven", "charge"]) await retryOf(club, id);
  await reaches("declined-charge", "no_notification");
  await topUp(club, "charge");

  for (const one of [club, ledger, seats]) {
    await one.post("/consumer/pause", { reason });
    await until(
      "the consumer is paused",
      () => one.get("/consumer"),
      (consumer) => consumer.state === "paused",
    );
  }
  // These stay in the queues.
  await sendByRoute(club, "Club/queued", "Ledger/queued", "Seats/queued");

  await recordPostgres(club, feesTable, ["todoke_receipts", "fees"]);
  await until(
    "the redrive is counted",
    () => get("/overview"),
    ({ retrying_by }) => retrying_by?.redriven === 1,
  );
  const expected = {
    Club: await readComponent(club),
    Ledger: await readComponent(ledger),
    Seats: await readComponent(seats),
  };
  await recordState(club, expected);
});
