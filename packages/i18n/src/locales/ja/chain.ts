import type * as english from "../en/chain.ts";

export const words: typeof english.words = {
  chain: {
    title: "イベントの流れ",
    unknown: "記録なし",
    requested: "このイベント",
    sentBy: (subscriber) => `${subscriber} が送信`,
    sentTo: (component) => `${component} 宛て`,
    sentToWhy: (component) =>
      `コンポーネント ${component} に送信されました。状態は送信先のダッシュボードで確認できます。`,
    unknownWhy: "まだキューにあるか、無視されたか、別のコンポーネントのイベントです。",
    unfinished: (subscriber) => `${subscriber} はこの通知の処理を終えていません。`,
    unlisted: (count) => `ほかに ${count} 件の後続イベントがあります（非表示）。`,
    refusedCopy: "同じ ID のデッドレターがあります",
    subscribersUnknown: "SNS または SQS が応答しないため、後続のイベントを表示できません。",
  },
};
