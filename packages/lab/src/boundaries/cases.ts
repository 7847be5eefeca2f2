// The seven crash experiments of `npm run lab -- boundaries`. They show why the receipt and the
// effect need one transaction.
import type { Case } from "./run.ts";

/** The source of the cases and their expected counts. The explanations are our own. */
export const ARTICLE =
  "「再試行で二重処理しない？SQLiteで停止位置を変えた7つの実験」 (PASS QUEST, 2026-09-26)";

/** Each case delivers one event to several workers. */
export const cases: readonly Case[] = [
  {
    name: "A-no-dedup",
    title: { en: "No deduplication", ja: "重複を判定しない" },
    meaning: {
      en: "The id is not stored, so each delivery adds 1. A redelivery alone applies the event twice, without any crash.",
      ja: "ID を保存しないため、配信のたびに加算されます。プロセスが停止しなくても、再配信だけで二重に反映されます。",
    },
    strategy: "no-dedup",
    expected: [
      [0, 1, 0],
      [0, 2, 0],
    ],
    ends: ["applied", "applied"],
  },
  {
    name: "B-marker-first",
    title: { en: "Receipt committed first", ja: "処理済み記録を先に確定" },
    meaning: {
      en: "The process dies after the receipt and before the effect. Every redelivery is skipped as a duplicate, so the event is lost.",
      ja: "処理済み記録の確定後、反映の前にプロセスが停止します。再配信はすべて重複としてスキップされ、イベントは失われます。",
    },
    strategy: "receipt-first",
    killAt: "after-receipt",
    expected: [
      [1, 0, 0],
      [1, 0, 0],
    ],
    ends: ["SIGKILL", "recognised"],
  },
  {
    name: "C-effect-first",
    title: { en: "Effect committed first", ja: "DB反映を先に確定" },
    meaning: {
      en: "The process dies after the effect and before the receipt. The redelivery applies the event a second time.",
      ja: "反映の確定後、処理済み記録の前にプロセスが停止します。再配信で二重に反映されます。",
    },
    strategy: "effect-first",
    killAt: "after-effect",
    expected: [
      [0, 1, 0],
      [1, 2, 0],
    ],
    ends: ["SIGKILL", "applied"],
  },
  {
    name: "D-atomic-before-commit",
    title: {
      en: "One transaction, killed before its commit",
      ja: "同じトランザクション・commit前に中断",
    },
    meaning: {
      en: "Neither row was committed, so the redelivery applies the event once. On DynamoDB a transaction is one request, and the process dies before sending it.",
      ja: "どちらの行もコミットされていないため、再配信で1回だけ反映されます。DynamoDB のトランザクションは1回のリクエストなので、その送信前に停止させます。",
    },
    strategy: "atomic",
    killAt: "before-commit",
    expected: [
      [0, 0, 0],
      [1, 1, 0],
    ],
    ends: ["SIGKILL", "applied"],
  },
  {
    name: "E-atomic-after-commit",
    title: {
      en: "One transaction, killed after its commit",
      ja: "同じトランザクション・commit後に中断",
    },
    meaning: {
      en: "Both rows are committed, but the process dies before it answers. The redelivery finds the receipt and changes nothing.",
      ja: "両方の行をコミットした後、応答の前にプロセスが停止します。再配信では処理済み記録が見つかるため、何も変更しません。",
    },
    strategy: "atomic",
    killAt: "after-commit",
    expected: [
      [1, 1, 0],
      [1, 1, 0],
    ],
    ends: ["SIGKILL", "recognised"],
  },
  {
    name: "F-overlapping-workers",
    title: { en: "Two workers at once", ja: "書込み競合後に明示的に再処理" },
    meaning: {
      en: "The second worker gets SQLITE_BUSY or TransactionConflict. This does not mean a duplicate: if it deleted the message and the first worker died, the event would be lost. Its retry after the first worker's commit finds the receipt.",
      ja: "2つ目のワーカーは SQLITE_BUSY または TransactionConflict で失敗します。これは重複を意味しません。ここでメッセージを削除すると、1つ目が停止した場合にイベントが失われます。1つ目のコミット後に再試行すると、処理済み記録が見つかります。",
    },
    strategy: "atomic",
    overlapAt: "before-commit",
    expected: [
      [0, 0, 0],
      [1, 1, 0],
      [1, 1, 0],
    ],
    ends: ["busy", "applied", "recognised"],
  },
  {
    name: "G-side-effect-outside-db",
    title: {
      en: "An effect outside the database, killed before the commit",
      ja: "DBの外にも書き込み、commit前に中断",
    },
    meaning: {
      en: "A rollback does not undo a write to a file, so the line is written twice. An effect outside the transaction happens at least once, and needs an id with which the receiver drops copies. Todoke's notifications have event_id for this.",
      ja: "ファイルへの書き込みはロールバックされないため、同じ行が2回出力されます。トランザクション外の処理は少なくとも1回実行されるので、受信側で重複を除くための ID が必要です。Todoke の通知には event_id が付きます。",
    },
    strategy: "atomic",
    killAt: "before-commit",
    writesOutside: true,
    expected: [
      [0, 0, 1],
      [1, 1, 2],
    ],
    ends: ["SIGKILL", "applied"],
  },
];
