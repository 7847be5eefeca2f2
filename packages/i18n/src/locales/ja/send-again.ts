import type * as english from "../en/send-again.ts";

export const actions: typeof english.actions = {
  "subscriber.replay": "サブスクライバーを指定して再送",
};

export const words: typeof english.words = {
  sendAgain: {
    open: "再送…",
    title: "再送",
    submit: (count) => `${count} 件を再送`,
    toWhom: "宛先",
    all: "すべてのサブスクライバー",
    own: "受け取れなかったサブスクライバー",
    fixed: "未処理の通知は、受け取れなかったサブスクライバーにだけ再送します。",
    pending: "未送信のイベントは、宛先を指定できません。",
    onlyUndelivered: "未処理の通知だけ",
    kept: (days) => `イベントは送信から ${days} 日で期限切れになります。`,
    expiredBefore: (at) =>
      `${at} より前に送信されたイベントは、期限切れの可能性があります。期限切れのイベントは対象に含まれません。`,
    doneTwice:
      "ガードなしでハンドラーを移動した場合は、once() の書き込みも含めて二重に処理されます。",
    former: {
      receipts: (name) => `${name}（現在はハンドラーなし）で処理済み：`,
      unfinished: (name) =>
        `${name}（現在はハンドラーなし）で未完了、書き込みはコミット済みの可能性あり：`,
      removed: (name) => `${name}（削除済み）で処理済みの可能性あり：`,
      unreadable: (name) =>
        `${name}（現在はハンドラーなし、インボックスの読み取りに失敗）で処理済みの可能性あり：`,
    },
    howToMove:
      "同じ処理であれば、該当するイベントは対象から外してください。手順：docs/procedures.md#if-a-handler-has-moved-without-these-steps",
    consent: "送信済みでも、もう一度送信する",
    consentFirst: "再送するには、チェックを入れてください。",
    noPreview: "届く宛先を確認できません。",
    byLastRun:
      "各サブスクライバーの前回の実行に基づく予測です。その後に name を変更した場合は、もう一度処理されます。",
    nothing: "送信するイベントはありません。",
    chooseTypes: "再送する種別を選択してください。",
    hadNoHandler: "前回の実行時はハンドラーなし。その後にデプロイした場合は選択してください。",
    noSubscriber: "どのサブスクライバーも処理しない見込みです。",
    needsHandler: "ハンドラーがデプロイ済みか確認してください。",
    forecasts: {
      gets: "届きます",
      unchecked: "届きます（処理済みかどうかは不明）",
      handled: "スキップします（レシートあり）",
      filtered: "購読していない種別です",
      no_handler: "届きます（前回の実行後にハンドラーをデプロイした場合のみ処理されます）",
      unconfirmed: "届きません（サブスクリプションが未確認）",
      no_queue:
        "キューが不明です。すべてに再送するか、削除済みのサブスクライバーなら破棄してください",
      erased: "内容を消去済み",
      no_notification: "通知なし",
      pending: "未送信のため、宛先を指定できません",
      already_sent: "送信済み",
      not_found: "期限切れか不明",
      closed: "対応済み",
    },
    notSent: "対象外",
    causes: {
      handled: "処理済み",
      no_handler: "この種別のハンドラーがないため未処理",
      handler_unknown: "結果は不明。前回の実行時はこの種別のハンドラーなし",
      event_expired: "イベントが期限切れです。手作業で対応してから破棄してください",
      access_denied: "キューのポリシーで API とスイーパーを許可してください",
      refused: "SQS が拒否しました。キューの最大メッセージサイズを確認してください",
    },
    done: "送信しました。SNS が受け付けました。",
    stillPending: (error) =>
      `送信できませんでした。送信待ちのまま、スイーパーが引き継ぎます。${error}`,
    to: (subscriber) => `宛先：${subscriber}`,
    skipped: "スキップ",
  },
};
