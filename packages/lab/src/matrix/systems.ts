import type { Translated } from "../cli.ts";
import type { Exchange } from "./exchange.ts";
import { BUY_LABEL } from "./shop.ts";

/** A call that a process makes. The matrix interrupts the process before or after it. */
export type Step =
  | "lookup"
  | "read"
  | "call"
  | "remember"
  | "send-event"
  | "sql-notification"
  | "sql-begin"
  | "sql-row"
  | "sql-commit"
  | "write"
  | "publish"
  | "mark"
  | "claim"
  | "save-run"
  | "store"
  | "send"
  | "delete"
  | "start-job"
  | "receipts"
  | "save-progress";

/** A handler that the crash matrix tests: one of Todoke's, or an alternative. */
export interface System {
  /** Also the name of its handler's file in `contestants/`. */
  readonly key: string;
  readonly isTodoke?: true;
  /** The system receives each notification twice, and publishes nothing. */
  readonly isSubscriber?: true;
  readonly usesPostgres?: true;
  /** Each event gets a number of its own. Its row and all that it passes on must have that number. */
  readonly hasNumbers?: true;
  readonly title: Translated;
  /** What the system is, and how it is configured. */
  readonly meaning: Translated;
  /** What the system guarantees, according to its authors. */
  readonly guarantees: Translated;
  /** Recognises the call of each step that the system takes. */
  readonly steps: Readonly<Partial<Record<Step, (exchange: Exchange) => boolean>>>;
}

const matchCall =
  (name: string, pattern = /./) =>
  ({ operation, request }: Exchange) =>
    operation === name && pattern.test(request);

export const isSqlRow = matchCall("SQL INSERT", /into counters/);
const lookup = matchCall("BatchGetItem", /ProcessedEvents/);
const write = matchCall("TransactWriteItems");
const consumerSteps = {
  write,
  publish: matchCall("PublishBatch"),
  mark: matchCall("BatchExecuteStatement", /sent_at/),
};
const sqlSteps = {
  "sql-begin": matchCall("SQL BEGIN"),
  "sql-row": isSqlRow,
  "sql-commit": matchCall("SQL COMMIT"),
};
const subscriberSteps = { claim: matchCall("UpdateItem", /SET claim =/), write };
const updatesThings = matchCall("UpdateItem", /"Things"/);
const updatesIdempotency = matchCall("UpdateItem", /"Idempotency"/);

const consumerGuarantees = {
  en: "One effect, no loss, no ghosts. A notification is repeated only after a crash between publish and mark, a lost answer, or overlapping deliveries.",
  ja: "反映は1回だけで、消失も未コミットの通知もありません。通知が重複するのは、送信後の停止、応答の消失、同時配信の場合だけです。",
};
const subscriberGuarantees = {
  en: "One effect, however often a notification arrives.",
  ja: "通知が何度届いても、反映は1回だけです。",
};
const atLeastOnce = {
  en: "Only what SQS guarantees: at least once.",
  ja: "SQS の保証（少なくとも1回）のみです。",
};

export const systems: readonly System[] = [
  {
    key: "todoke",
    isTodoke: true,
    title: { en: "Todoke", ja: "Todoke" },
    meaning: {
      en: "The consumer, the sweeper and the API's jobs, bundled as for a deploy. Only the event type is the lab's.",
      ja: "デプロイ時と同じ方法でバンドルしたコンシューマー、スイーパー、API のジョブです。イベント定義だけが検証用です。",
    },
    guarantees: consumerGuarantees,
    steps: {
      ...consumerSteps,
      claim: matchCall("BatchExecuteStatement", /REMOVE last_error/),
      // The sweeper also saves its run at the start, with the status "running".
      "save-run": matchCall("PutItem", /^(?!.*"running").*"kind":\{"S":"run"\}/),
      store: matchCall("TransactWriteItems", /TodokeDeadLetters/),
      send: matchCall("SendMessageBatch"),
      delete: matchCall("DeleteMessageBatch"),
      "start-job": matchCall("TransactWriteItems", /"audit"/),
      receipts: matchCall("BatchWriteItem"),
      "save-progress": matchCall("UpdateItem", /"migration"/),
    },
  },
  {
    key: "todoke-sql",
    isTodoke: true,
    usesPostgres: true,
    title: { en: "Todoke with Postgres", ja: "Todoke（Postgres）" },
    meaning: {
      en: "The same consumer, with its business rows in Postgres through todoke/pg.",
      ja: "同じコンシューマーで、業務データを todoke/pg で Postgres に書き込みます。",
    },
    guarantees: consumerGuarantees,
    steps: { lookup, ...sqlSteps, ...consumerSteps },
  },
  {
    key: "todoke-load",
    isTodoke: true,
    hasNumbers: true,
    title: { en: "Todoke with load", ja: "Todoke（load）" },
    meaning: {
      en: "The same consumer. All events read one row with get, and take its next number.",
      ja: "同じコンシューマーです。すべてのイベントが get で同じ行を読み、次の番号を取ります。",
    },
    guarantees: {
      en: `${consumerGuarantees.en} No two events get the same number.`,
      ja: `${consumerGuarantees.ja}2つのイベントが同じ番号を取ることはありません。`,
    },
    steps: { lookup, read: matchCall("BatchGetItem", /"Things"/), ...consumerSteps },
  },
  {
    key: "todoke-sql-after",
    isTodoke: true,
    usesPostgres: true,
    hasNumbers: true,
    title: { en: "Todoke with notifyAfter", ja: "Todoke（notifyAfter）" },
    meaning: {
      en: "The consumer with Postgres. Each notification has the number that Postgres generated.",
      ja: "Postgres を使うコンシューマーです。通知には Postgres が生成した番号が入ります。",
    },
    guarantees: {
      en: `${consumerGuarantees.en} Every copy has the number of the committed row.`,
      ja: `${consumerGuarantees.ja}どの通知にも、コミットされた行の番号が入ります。`,
    },
    // The steps before these are the same as without notifyAfter.
    steps: {
      "sql-notification": matchCall("SQL INSERT", /into todoke_notifications/),
      "sql-commit": sqlSteps["sql-commit"],
      ...consumerSteps,
    },
  },
  {
    key: "published",
    title: { en: "The pattern by hand", ja: "自前の実装" },
    meaning: {
      en: "The article's handler: transaction, publish and mark, for one event at a time.",
      ja: "記事のハンドラーです。トランザクション、送信、送信済みの記録を1件ずつ行います。",
    },
    guarantees: {
      en: "The write exactly once, the notification at least once.",
      ja: "書き込みはちょうど1回、通知は少なくとも1回です。",
    },
    steps: {
      write,
      publish: matchCall("Publish"),
      mark: matchCall("UpdateItem", /"ProcessedEvents"/),
    },
  },
  {
    key: "powertools",
    title: { en: "Powertools idempotency", ja: "Powertools の冪等性" },
    meaning: {
      en: "makeIdempotent around write and publish, keyed by the event's id, with DynamoDB persistence and the batch processors.",
      ja: "書き込みと送信を makeIdempotent でラップします。キーはイベント ID で、DynamoDB の永続化層とバッチ処理を使います。",
    },
    guarantees: {
      en: "A completed call is not repeated. An interrupted call runs again from its start, as documented for timeouts.",
      ja: "完了した処理は再実行しません。中断した処理は、ドキュメントのタイムアウトの説明どおり最初から再実行します。",
    },
    steps: { write: updatesThings, publish: matchCall("Publish"), mark: updatesIdempotency },
  },
  {
    key: "unprotected",
    title: { en: "No protection", ja: "対策なし" },
    meaning: { en: "Write, then publish.", ja: "書き込んでから送信します。" },
    guarantees: atLeastOnce,
    steps: { write: updatesThings, publish: matchCall("Publish") },
  },
  {
    key: "todoke-subscriber",
    isTodoke: true,
    isSubscriber: true,
    title: { en: "createSubscriber", ja: "createSubscriber" },
    meaning: {
      en: "Writes the event's id and the business row in one transaction.",
      ja: "イベント ID と業務データを1つのトランザクションで書き込みます。",
    },
    guarantees: subscriberGuarantees,
    steps: subscriberSteps,
  },
  {
    key: "todoke-sql-subscriber",
    isTodoke: true,
    isSubscriber: true,
    usesPostgres: true,
    title: { en: "createSubscriber with Postgres", ja: "createSubscriber（Postgres）" },
    meaning: {
      en: "The same subscriber, with once(transaction(…)).",
      ja: "同じサブスクライバーで、once(transaction(…)) を使います。",
    },
    guarantees: subscriberGuarantees,
    steps: { ...subscriberSteps, ...sqlSteps },
  },
  {
    key: "todoke-remember",
    isTodoke: true,
    isSubscriber: true,
    hasNumbers: true,
    title: { en: "createSubscriber with remember", ja: "createSubscriber（remember）" },
    meaning: {
      en: "Buys a label from an outside service with remember, sends an event with it, then writes its row.",
      ja: "remember で外部サービスからラベルを購入し、そのラベルでイベントを送信してから行を書き込みます。",
    },
    guarantees: {
      en: `${subscriberGuarantees.en} The outside call is repeated only if its result was not stored.`,
      ja: `${subscriberGuarantees.ja}外部呼び出しを繰り返すのは、結果が保存されなかった場合だけです。`,
    },
    steps: {
      ...subscriberSteps,
      call: matchCall(BUY_LABEL),
      remember: matchCall("UpdateItem", /SET remembered/),
      "send-event": matchCall("SendMessageBatch"),
    },
  },
  {
    key: "powertools-subscriber",
    isSubscriber: true,
    title: { en: "Powertools, as documented", ja: "Powertools（ドキュメントの例）" },
    meaning: {
      en: "makeIdempotent keyed by the SQS message id, kept for an hour. A republished notification has a new message id.",
      ja: "SQS のメッセージ ID をキーにして1時間保持します。再送された通知はメッセージ ID が変わります。",
    },
    guarantees: {
      en: "A completed call is not repeated for the same message.",
      ja: "同じメッセージであれば、完了した処理は再実行しません。",
    },
    steps: { write: updatesThings, mark: updatesIdempotency },
  },
  {
    key: "unprotected-subscriber",
    isSubscriber: true,
    title: { en: "Subscriber without protection", ja: "対策なしのサブスクライバー" },
    meaning: { en: "Only writes.", ja: "書き込みだけを行います。" },
    guarantees: atLeastOnce,
    steps: { write: updatesThings },
  },
];

/** Whether `contestants/planted.ts` has this system. */
export const canBePlanted = ({ isTodoke, isSubscriber, steps }: System): boolean =>
  isTodoke === true && (!isSubscriber || steps.remember !== undefined);
