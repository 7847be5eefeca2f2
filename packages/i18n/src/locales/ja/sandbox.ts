import type { words as english } from "../en/sandbox.ts";

export const words: typeof english = {
  sandbox: {
    notHere: "サンドボックスはありません",
    notHereBody:
      "障害の発生や時計の操作は、ローカルのシステム（npm start、または npx todoke start）でのみ行えます。",
    outOfRange: (max) => `1～${max} の整数を入力してください`,
    recovery: {
      button: "通知の滞留をシミュレート",
      what: "デモ：SNS が通知を 1 件拒否し、スイーパーが再送します。",
      republishes:
        "デモ：最新のイベントの再送を SNS が拒否し、スイーパーが送信します。レシートのないサブスクライバーには重複して届くことがあります。",
      noTtl: "TTL なし",
      steps: {
        refused: {
          title: "SNS が拒否する",
          text: "イベントと業務データは記録されますが、通知は送信されません。",
        },
        pending: {
          title: "行は送信待ちのまま残る",
          text: "TTL がないため、送信前に DynamoDB が行を削除することはありません。",
        },
        swept: {
          title: "スイーパーが再送する",
          text: "定期実行されるこの関数が送信遅れの通知を再送し、その後で TTL を設定します。",
        },
      },
      moving: "再試行の時刻まで時計を進めています…",
      notSent: "スイーパーは送信していません。",
      obstacles: {
        faults: "先に障害をすべて復旧してください。",
        no_event: "先に通知のあるイベントを 1 件送ってください。",
        sweeper_paused: "先にスイーパーを再開してください。",
        consumer_paused: "先にコンシューマーを再開してください。",
        not_recorded: "コンシューマーがイベントを記録しませんでした。",
        busy: "関数がまだ実行中です。",
      },
    },
    stop: {
      button: "送信停止のイベントを作成",
      done: (id) => `送信の失敗が続いた場合と同じように、${id} を送信停止にしました。`,
    },
    send: {
      title: "イベントを送る",
      count: "件数",
      duplicates: "二重送信",
      duplicatesHint: "送信元の再試行を再現します。イベントは 1 回だけ記録されます。",
      malformed: "不正な形式",
      malformedHint: "途中で切れたもの、未登録の種別、ID のないもの。デッドレターになります。",
      submit: (events) => `${events} 件送る`,
      done: (messages, duplicates, malformed) =>
        `${messages} 件をキューに入れました（二重 ${duplicates} 件、不正 ${malformed} 件）。`,
      demo: "デモイベントを送り続ける",
      demoHint: "1 秒に約 2 件。重複も混ざります。",
    },
    own: {
      title: "任意のメッセージを送る",
      label: "メッセージ",
      hint: "送信元と同じ形式の JSON を入力します（複数の場合は 1 行に 1 件）。不正なイベントはデッドレターになります。",
      none: "先にメッセージを入力してください",
      submit: (messages) => `${messages} 件送る`,
      done: (messages) => `${messages} 件をキューに入れました。`,
    },
    faults: {
      title: "障害",
      clearAll: "すべて復旧",
      sns_refuses: "SNS がすべて拒否",
      sns_refusesHint: "記録されたイベントは、復旧するまで送信待ちのままです。",
      dynamodb_refuses: "DynamoDB がトランザクションを拒否",
      dynamodb_refusesHint: "何も記録されず、SQS がメッセージを再配信します。",
      failing_subscriber: "失敗させるサブスクライバー",
      failing_subscriberHint: "新しい通知は再試行され、1 分以内に未処理の通知になります。",
      crash_share: "クラッシュ",
      crash_shareHint: (killed) =>
        `コンシューマーを記録の直後に、サブスクライバーを処理の途中で強制終了します。これまでに ${killed} 個のプロセスを終了しました。`,
      ofBatches: (share) => `バッチの ${share}`,
      slow_publish_ms: "SNS の遅延",
      slow_publish_msHint: "1 回の送信にかかる時間を延ばします。",
      conflict_share: "トランザクションの競合",
      conflict_shareHint:
        "DynamoDB が競合としてトランザクションを取り消し、コンシューマーが再試行します。",
      ofTransactions: (share) => `トランザクションの ${share}`,
    },
    clock: {
      title: "時計",
      ahead: (by) => `このマシンより ${by}進んでいます`,
      addMinutes: "2 分進める",
      addDays: (days) => `${days} 日進める`,
      days: "日数",
      jump: "障害時のように一気に進める",
      jumpHint:
        "途中では何も実行されません。予定日時を過ぎたタイマーは、最後にまとめて送信されます。",
      hint: "時計は途中のタイマーごとに止まり、その処理が終わってから進みます。送信済みイベントのインボックスの行は、既定では 30 日で期限切れになります。レシートは残ります。",
      done: (rows) => `時計を進めました。期限切れの ${rows} 行を削除しました。`,
    },
    reset: {
      title: "システムをリセット",
      button: "リセット…",
      body: "イベント、メッセージ、操作履歴をすべて消し、障害を復旧し、時計を戻します。",
      consent: "はい、すべて消します",
      submit: "リセット",
      done: "システムを空にしました。",
    },
  },
};
