import type * as english from "../en/run-again.ts";

export const actions: typeof english.actions = {
  "subscriber.rerun": "サブスクライバーを指定して強制再実行",
};

export const words: typeof english.words = {
  runAgain: {
    open: "強制再実行…",
    title: "強制再実行",
    submit: (count) => `${count} 件を強制再実行`,
    subscriber: "サブスクライバー",
    choose: "サブスクライバーを選択してください",
    repeats:
      "ハンドラー全体をもう一度実行します。メール送信などの外部呼び出しや、アプリ独自のクライアントによる書き込みも繰り返されます。",
    sameKey: "冪等キーは前回と同じため、呼び出し先が重複とみなして無視することがあります。",
    wrongRows:
      "ハンドラーが once() や remember() を呼び出したイベントは再実行しません。誤った行は、訂正用のイベントで直してください。手順：docs/procedures.md#repair-after-a-bug",
    noPreview: "再実行の対象を確認できません。",
    nothing: "再実行できるイベントはありません。",
    chooseTypes: "強制再実行する種別を選択してください。",
    runs: "再実行します",
    ranBefore: (count) =>
      `${count} 件は以前のジョブで再実行済みです。続けると、もう一度実行されます。`,
    notRun: (why) => `対象外：${why}`,
    skips: {
      used_once: "once() を呼び出し済み",
      used_remember: "remember() を呼び出し済み",
      steps_unknown:
        "クラッシュ、タイムアウト、または旧バージョンの Todoke での試行があり、once() や remember() を呼び出したか不明",
      not_handled: "このサブスクライバーでは未処理",
      handled_later: "対象を選択した後に処理済み",
      not_confirmed: "対象を選択した後に状態が変化",
      handler_gone: "前回の実行時はこの種別のハンドラーなし",
      receipts_unknown:
        "関数に複数のサブスクライバーがある、別のインボックスを使っている、または未実行のため、レシートを確認できません",
      pending: "送信待ち",
    },
    queued: "強制再実行を受付",
    instead:
      "成功扱いなのに必要な処理が行われなかった場合は、管理者がハンドラーを強制再実行できます。",
    whyNot: (names) => `${names} で強制再実行できない理由`,
    starts: (count) => `実行 ${count} 回（強制再実行を含む）`,
  },
};
