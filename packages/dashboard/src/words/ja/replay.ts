import type * as english from "../en/replay.ts";

export const actions: typeof english.actions = {
  "subscriber.replay": "サブスクライバーを指定してリプレイ",
};

export const words: typeof english.words = {
  replay: {
    open: "イベントをリプレイ",
    title: (subscriber) => `${subscriber} にイベントをリプレイ`,
    body: (subscriber) =>
      `通知は ${subscriber} だけに届きます。${subscriber} が処理済みのイベントはスキップします。`,
    kept: (days) =>
      `イベントは送信から ${days} 日で期限切れになります（無期限に保持するものを除く）。期限切れのイベントはリプレイできません。`,
    oldest: (time) => `残っている最も古いイベントは ${time} のものです。`,
    types: "イベントの種別",
    counting: "集計中…",
    toSend: (events) => `${events} 件を送信します。`,
    toSkip: (events, cause) => `${events} 件はスキップします（${cause}）。`,
    hadNoHandler: (subscriber, type) =>
      `前回の実行時、${subscriber} に ${type} のハンドラーはありませんでした。追加してデプロイしていなければスキップされます。`,
    nothing: "送信するイベントはありません。",
    submit: (events) => `${events} 件をリプレイ`,
    to: (subscriber) => `宛先：${subscriber}`,
    skipped: "スキップ",
    causes: {
      handled: "処理済み",
      filtered: "購読していない種別",
      erased: "内容を消去済み",
      no_notification: "通知なし",
      pending: "未送信",
      no_handler: "この種別のハンドラーがないため未処理",
      handler_unknown: "結果は不明。前回の実行時はこの種別のハンドラーなし",
      refused: "SQS が拒否しました。キューの最大メッセージサイズを確認してください",
    },
    instead:
      "特定のサブスクライバーだけに送るには、サブスクライバー画面の「イベントをリプレイ」を使います。",
  },
};
