// Lists the experiments ("cells") of the crash matrix: each system, on each kind of queue, at each
// point that it can reach, with each fault.
import type { Translated } from "../cli.ts";
import type { Exchange } from "./exchange.ts";
import { type Step, type System, systems } from "./systems.ts";

/** The work that a cell interrupts: which process does it, and the prefix of its points' titles. */
export const tasks = {
  batch: { actor: "consumer", en: "", ja: "" },
  sweep: { actor: "sweeper", en: "sweeper, ", ja: "スイーパー：" },
  "dead-letter": { actor: "consumer", en: "new dead letter, ", ja: "デッドレターの発生：" },
  import: { actor: "sweeper", en: "dead-letter queue, ", ja: "デッドレターキュー：" },
  redrive: { actor: "operator", en: "redrive, ", ja: "再処理：" },
  resolve: { actor: "consumer", en: "redriven message, ", ja: "再処理したメッセージ：" },
  discard: { actor: "operator", en: "discard, ", ja: "破棄：" },
  migration: { actor: "sweeper", en: "migration, ", ja: "移行：" },
} as const;
export type Task = keyof typeof tasks;

/** Where a process is interrupted: the request or the response of one call. */
export interface Point {
  readonly key: string;
  readonly task: Task;
  /** `answer` is the handler's answer to Lambda. */
  readonly step: Step | "answer";
  readonly phase: Exchange["phase"];
  /** Which call of this step, from 1. */
  readonly nth: number;
  readonly title: Translated;
}

/** The points before and after a call. */
function createPointsAround(
  task: Task,
  step: Point["step"],
  en: string,
  ja: string,
  name: string = step,
  nth = 1,
): readonly [Point, Point] {
  const createPoint = (phase: Point["phase"], side: string, sideJa: string): Point => ({
    task,
    step,
    phase,
    nth,
    key: `${task === "batch" ? "" : `${task}-`}${side}-${name}`,
    title: { en: `${tasks[task].en}${side} ${en}`, ja: `${tasks[task].ja}${ja}の${sideJa}` },
  });
  return [createPoint("request", "before", "前"), createPoint("response", "after", "後")];
}

export const EVENTS_PER_CELL = 4;

/** In the order in which the work reaches them. */
export const points: readonly Point[] = [
  ...createPointsAround("batch", "claim", "the subscriber's claim", "サブスクライバーの確保"),
  ...createPointsAround("batch", "call", "the outside call", "外部呼び出し"),
  ...createPointsAround("batch", "remember", "storing its result", "結果の保存"),
  ...createPointsAround("batch", "send-event", "sending an event", "イベントの送信"),
  ...createPointsAround("batch", "lookup", "reading the inbox", "インボックスの読み取り"),
  ...createPointsAround("batch", "read", "reading a row with get", "get による行の読み取り"),
  ...createPointsAround("batch", "sql-begin", "SQL BEGIN and receipt", "SQL の BEGIN とレシート"),
  ...Array.from({ length: EVENTS_PER_CELL }, (_, index) => index + 1).flatMap((nth) =>
    createPointsAround(
      "batch",
      "sql-row",
      `the SQL write of event ${nth}`,
      `${nth}件目の SQL 書き込み`,
      `sql-row-${nth}`,
      nth,
    ),
  ),
  ...createPointsAround(
    "batch",
    "sql-notification",
    "storing the notification in SQL",
    "SQL への通知の保存",
  ),
  ...createPointsAround("batch", "sql-commit", "SQL COMMIT", "SQL のコミット"),
  ...createPointsAround(
    "batch",
    "sql-commit",
    "the last SQL COMMIT",
    "最後の SQL のコミット",
    "last-commit",
    EVENTS_PER_CELL,
  ),
  ...createPointsAround("batch", "write", "the DynamoDB write", "DynamoDB への書き込み"),
  ...createPointsAround(
    "batch",
    "write",
    "the second DynamoDB write",
    "2回目の DynamoDB 書き込み",
    "write-2",
    2,
  ),
  ...createPointsAround("batch", "publish", "the publish", "送信"),
  ...createPointsAround("batch", "publish", "the second publish", "2回目の送信", "next", 2),
  ...createPointsAround("batch", "mark", "the mark", "送信済み記録"),
  createPointsAround("batch", "answer", "the answer to SQS", "SQS への応答")[0],
  ...createPointsAround("sweep", "claim", "the claim", "確保"),
  ...createPointsAround("sweep", "publish", "the publish", "送信"),
  ...createPointsAround("sweep", "mark", "the mark", "送信済み記録"),
  createPointsAround("sweep", "save-run", "saving its run", "実行記録", "record")[0],
  ...createPointsAround("dead-letter", "store", "storing the row", "行の保存"),
  ...createPointsAround("dead-letter", "send", "sending the copy", "コピーの送信"),
  ...createPointsAround("import", "store", "storing the row", "行の保存"),
  ...createPointsAround("import", "delete", "deleting the message", "メッセージの削除"),
  ...createPointsAround("redrive", "start-job", "creating the job", "ジョブの作成"),
  ...createPointsAround("redrive", "store", "updating the row", "行の更新"),
  ...createPointsAround("redrive", "send", "sending the message", "メッセージの送信"),
  ...createPointsAround("resolve", "store", "resolving the row", "行の解決"),
  ...createPointsAround("discard", "store", "updating the row", "行の更新"),
  ...createPointsAround("migration", "receipts", "writing receipts", "レシートの書き込み"),
  ...createPointsAround("migration", "save-progress", "saving its progress", "進捗の保存"),
];

export const faults = ["killed", "cut-off", "overtaken"] as const;
/** What happens to the process at a point. */
export type Fault = (typeof faults)[number];

export const faultTexts: Readonly<
  Record<Fault, { readonly title: Translated; readonly meaning: Translated }>
> = {
  killed: {
    title: { en: "killed", ja: "強制終了" },
    meaning: {
      en: "The process gets SIGKILL at this call.",
      ja: "この呼び出しでプロセスに SIGKILL を送ります。",
    },
  },
  "cut-off": {
    title: { en: "cut off", ja: "切断" },
    meaning: {
      en: "This call and its retries get no answer. The process keeps running.",
      ja: "この呼び出しと再試行の応答が届きません。プロセスは動作を続けます。",
    },
  },
  overtaken: {
    title: { en: "overtaken", ja: "追い越し" },
    meaning: {
      en: "The process is paused. A second process gets the same work, and then the first one continues.",
      ja: "プロセスを一時停止し、別のプロセスに同じ処理をさせてから再開します。",
    },
  },
};

/** One experiment of the matrix. */
export interface Cell {
  /** `system/queue/point/fault`, such as `todoke/fifo/after-write/killed`. */
  readonly name: string;
  readonly system: System;
  readonly fifo: boolean;
  readonly point: Point;
  readonly fault: Fault;
}

export const cells: readonly Cell[] = systems.flatMap((system) =>
  [false, true].flatMap((fifo) =>
    points
      .filter((point) => canReach(system, fifo, point))
      .flatMap((point) =>
        faults.map((fault) => {
          const name = [system.key, fifo ? "fifo" : "standard", point.key, fault].join("/");
          return { name, system, fifo, point, fault };
        }),
      ),
  ),
);

function canReach(system: System, fifo: boolean, { task, step, nth }: Point): boolean {
  // The sweeper and the operators' jobs never use Postgres, so one system covers them.
  if (task !== "batch") return system.key === "todoke";
  if (step === "claim" && !system.isSubscriber) return false;
  // Events that read one row are committed one after another.
  if (step === "write" && nth > 1 && !system.steps.read) return false;
  // On a standard queue, Todoke publishes the whole batch with one call.
  if (step === "publish" && nth > 1 && system.isTodoke && !fifo) return false;
  return step === "answer" || system.steps[step] !== undefined;
}
