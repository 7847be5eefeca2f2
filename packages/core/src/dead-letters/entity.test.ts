import { createConversions } from "electrodb";
import { expect, test } from "vitest";
import { toPlain } from "../dynamodb/attribute-value.ts";
import { toInput } from "../dynamodb/requests.ts";
import { ownTables } from "../dynamodb/tables.ts";
import { DeadLetterEntity, GroupCounterEntity } from "./entity.ts";
import { counterKey, countersPartition, groupShard, rowWrite, timeShard } from "./items.ts";
import type { DeadLetterRow } from "./row.ts";

const row: DeadLetterRow = {
  message_id: "Message-A",
  kind: "undelivered",
  status: "open",
  position: "2026-05-20T17:23:00.000Z Message-A",
  shard: 3,
  revision: 1,
  event_id_guessed: false,
  group: "Group-A",
  reason: "subscriber_failed",
  subscriber: "Mailer",
  event_id: "Order-A",
  event_type: "Order.placed",
  search_text: "tea",
  search_partial: true,
  receive_count: 1,
  source_message_id: "Message-A",
  last_message_id: "Message-A",
  sent_at: "2026-05-20T17:23:00.000Z",
  failed_at: "2026-05-20T17:23:00.000Z",
  original: { hash: "h", bytes: 1 },
  history: [],
};

test("the entities have the keys and the filtered columns that items.ts writes", () => {
  const stored = toPlain(
    rowWrite({ before: undefined, after: row }, { TodokeDeadLetters: "table" }).Put?.Item ?? {},
  );
  const { pk, sk, time_shard, group_shard, event_id, position } = stored;
  const keys = createConversions(DeadLetterEntity).fromComposite.toKeys({
    message_id: row.message_id,
    time_shard: timeShard(row.kind, row.status, row.shard),
    group_shard: groupShard(row),
    event_id: "Order-A",
    position: row.position,
  });
  expect(keys).toEqual({ pk, sk, time_shard, group_shard, event_id, position });

  const counter = GroupCounterEntity.get({ pk: countersPartition(row.kind), sk: groupShard(row) });
  expect(toInput(counter, "table").Key).toEqual(counterKey(row));

  const { globalIndexes } = ownTables.TodokeDeadLetters;
  const { byId, ...indexes } = DeadLetterEntity.schema.indexes;
  for (const { index, pk, sk } of Object.values(indexes))
    expect(globalIndexes).toMatchObject({ [index]: { hashKey: pk.field, rangeKey: sk.field } });

  const declared = Object.keys(DeadLetterEntity.schema.attributes);
  expect(Object.keys(stored)).toEqual(expect.arrayContaining(declared));
  expect(declared.filter((name) => name !== "message_id" && !(name in keys))).toEqual(
    globalIndexes.by_time.projection,
  );
});
