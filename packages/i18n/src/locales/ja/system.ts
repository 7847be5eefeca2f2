import type { words as english } from "../en/system.ts";

const facts: Readonly<Record<string, string>> = {
  confirmed: "承認済み",
  awaiting_confirmation: "承認待ち",
  state: "状態",
  missed_runs: "未実行の回数",
  failing_tasks: "失敗中のタスク",
  interval_seconds: "間隔",
  examined: "調べた行",
  with_ttl: "有効期限のある行",
  ahead_seconds: "進み",
};

const values: Readonly<Record<string, string>> = {
  on_schedule: "予定どおり",
  late: "遅延",
  failing: "失敗",
  paused: "一時停止中",
  never_ran: "未実行",
};

export const actions = {
  "consumer.pause": "コンシューマーを一時停止",
  "consumer.resume": "コンシューマーを再開",
};

export const words: typeof english = {
  consumer: {
    deployed: "デプロイ",
    states: {
      running: "コンシューマーは有効です",
      pausing: "コンシューマーの一時停止を反映中です",
      paused: "コンシューマーは一時停止中です",
      resuming: "コンシューマーの再開を反映中です",
    },
    pause: {
      title: "コンシューマーを一時停止",
      submit: "一時停止",
      placeholder: "直近のデプロイで合計金額が誤っているため",
      body: "メッセージの処理を止めます。反映に 1 分ほどかかることがあります。メッセージはキューに残り、タイマーはコンシューマーが追いつくまで待機します。別のキューに切り替える場合を除き、デプロイしても一時停止は解除されません。",
      done: "一時停止を受け付けました。",
    },
    resume: {
      title: "コンシューマーを再開",
      submit: "再開",
      placeholder: "修正をデプロイしたため",
      body: "現在デプロイされているコードで、待機中のメッセージをすべて処理します。",
      moved: (count) =>
        `一時停止が長引いたため、${count} 件のメッセージがデッドレターに退避されています。再開したらすぐに「一時停止が長すぎる」のグループを再処理してください。それまでタイマーは待機し、FIFO キューでも新しいイベントが先に処理されます。`,
      done: "再開を受け付けました。",
    },
  },
  subscribers: {
    title: "サブスクライバー",
    none: "このトピックにはサブスクライバーがありません。",
    unconfirmed: "承認待ち",
    since: "停止した時刻",
    arriving: "到着",
    finished: "完了",
    perMinute: (count) => `${count} 件/分`,
    stalled: "キューに通知がありますが、処理が進んでいません。ログを確認してください。",
    missing: "サブスクリプションがないため、新しい通知が届きません。",
    noFigures: "キューの最新の数値を取得できないため、状態は分かりません。",
    notOwn: "subscribe() で作成されていないため、処理の状況は分かりません。",
    notes: {
      never_published: (type) =>
        `${type} のハンドラーがありますが、この種別の通知は送信されません。`,
      no_handler: (type) => `${type} を受信しますが、ハンドラーがありません。`,
    },
    onlyTypes: (types) => `受信する種別：${types}`,
    waiting: "処理待ち",
    oldest: "最長の待ち時間",
    noQueue: "API から参照できるキューがないため、処理待ちの件数は分かりません。",
    failures: (count, last) => `${count} 回失敗（最新：${last}）`,
  },
  system: {
    checks: "チェック",
    results: {
      ok: "正常",
      note: "参考",
      warning: "注意",
      failure: "異常",
      unknown: "不明",
    },
    remedy: "対処方法：",
    noAnswer: "AWS から応答がないか、API に確認の権限がありません。もう一度お試しください。",
    of: {
      subscriptions: {
        title: "サブスクリプション",
        why: "承認されていないサブスクリプションには通知が届きません。",
        note: "まだサブスクライバーがありません。",
        remedy: "SNS からサブスクライバーに届いた確認リンクを開いてください。",
      },
      schedule: {
        title: "スイーパーのスケジュールとタスク",
        why: "コンシューマーが送信できなかった通知は、スイーパーが送信します。",
        note: "まだ実行されていないか、一時停止中です。",
        remedy:
          "エラーはスイーパーのページで確認できます。実行されていない場合は、スケジュールを有効にしてください。",
      },
      pending_ttl: {
        title: "未送信の行に TTL がないこと",
        why: "未送信のイベントが期限切れで削除されないことを確認します。",
        note: "",
        remedy:
          "このままでは、送信前に DynamoDB が削除します。ttl 属性を取り除き、設定した原因を調べてください。",
      },
      clock: {
        title: "API の時計",
        why: "行の時刻とリクエストの署名は、この時計で作られます。",
        note: "",
        remedy:
          "5 分ずれると AWS が署名を拒否します。Lambda でずれが続く場合は AWS サポートに連絡してください。それ以外の環境では NTP で合わせてください。",
      },
    },
    facts,
    values,
    environment: {
      title: "このステージ",
      stage: "ステージ",
      version: "Todoke のバージョン",
      authentication: "認証",
      modes: {
        none: "なし（API はこのマシンからのみ利用可能）",
        token: "利用者ごとのトークン",
        jwt: "ID プロバイダーの JWT",
      },
      clock: "この端末の時計",
      agrees: "API の時計と一致",
      differs: (by, isBehind) =>
        `API より ${by}${isBehind ? "遅れています" : "進んでいます"}。経過時間は API の時計で数えます`,
    },
  },
};
