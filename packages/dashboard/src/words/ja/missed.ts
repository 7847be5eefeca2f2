import type { words as english } from "../en/missed.ts";

const guess =
  "処理が必要だったというのは Todoke の推測です。必要なら再送し、意図したスキップや、別のサブスクライバーで処理済みなら破棄してください。";

export const words: typeof english = {
  missed: {
    checkedTo: (at) => `取りこぼしは ${at} の分までチェック済みです。`,
    notYet: "取りこぼしはまだチェックしていません。",
    notChecked: "取りこぼしチェックの対象外です。",
    states: ({ delay, most }) => ({
      checked: "",
      starting: `イベントの送信から ${delay}後に始まります。`,
      pending: "未送信のイベントを待っています。送信後に自動で再開します。",
      queue: "キューに残っている可能性のある通知を待っています。自動で再開します。",
      behind:
        "チェックが遅れていますが、残りも順に確認します。続く場合は、スイーパーの実行履歴を確認してください。",
      too_many: `未解決の取りこぼしが ${most} 件に達したため、中断しています。再送または破棄すると再開します。`,
      failed:
        "前回のチェックに失敗したため、再試行します。続く場合は、スイーパーのログで `receipts not checked` を検索してください。",
      own_filter:
        "サブスクリプションに独自のフィルターがあります。対象にするには、`types` だけで絞り込んでください。",
      filter_denied: "スイーパーのロールに `sns:GetSubscriptionAttributes` を許可してください。",
      not_run: "`createSubscriber` で通知を処理すると始まります。",
      several_names: "関数に複数のサブスクライバーがあるか、`name` が変更されています。",
      other_inbox: "対象にするには、`subscribe` が作成したインボックスを使ってください。",
      external: "このコンポーネントの `subscribe` で作成されていません。",
    }),
    how: (delay) =>
      `取りこぼしは、送信の ${delay}後にチェックします。新しいイベントがない間は、間隔が長くなります。対象はこのコンポーネントのイベントだけです。`,
    cases: {
      handler_late: {
        title: "ハンドラー追加前の取りこぼし",
        means:
          "この種別のイベントが届き始めた後に、ハンドラーがデプロイされました。件数は 30 分ほど増えることがあります。",
        action: guess,
      },
      handler_back: {
        title: "ハンドラーがない間の取りこぼし",
        means:
          "この種別が一時的に処理対象から外れ、その後に戻りました。件数は 30 分ほど増えることがあります。",
        action: guess,
      },
      missed_again: {
        title: "再送後も未処理",
        means: "再送しましたが、処理された記録がありません。",
        action:
          "先に原因を解消してください。ハンドラーがデプロイ済みか、ほかの処理がキューを空にしていないかを確認してから、再送してください。",
      },
      rerun_missed: {
        title: "再実行が未完了",
        means: "再実行のためにレシートを取り消しましたが、その後に処理された記録がありません。",
        action:
          "ハンドラーがデプロイ済みか、ほかの処理がキューを空にしていないかを確認してから、再送してください。",
      },
      rerun_expired: {
        title: "再実行が未完了のまま期限切れ",
        means:
          "再実行のためにレシートを取り消しましたが、その後に処理された記録がありません。イベントが期限切れのため、再送できません。",
        action: "ハンドラーの処理を手作業で行ってから、破棄してください。",
      },
    },
    found: "検出",
    foundAt: (at) => `検出：${at}`,
    lastFound: (when) => `最新の検出：${when}`,
    failedOrFound: "失敗・検出",
    inTimeline: "この時刻に取りこぼしを検出しました。",
  },
};
