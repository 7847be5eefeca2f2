import type { words as english } from "../en/sandbox.ts";

export const words: typeof english = {
  sandbox: {
    what: "ローカルで動作しているシステムです。AWS に影響を与えずに、イベントの送信、障害の注入、時刻の変更を試せます。",
    notHere: "サンドボックスはありません",
    notHereBody:
      "障害の発生や時計の操作は、ローカルのシステム（npm start、または npx todoke start）でのみ行えます。",
    guide: {
      title: "未送信 → スイーパー → 送信済み を最短で見る",
      break: { title: "SNS に障害を起こす", body: "イベントは記録されますが、送信はできません。" },
      send: { title: "5 件送る", body: "記録済みで送信前の「未送信」になります。" },
      wait: { title: "2 分進める", body: "「送信遅れ」になり、概要に原因が表示されます。" },
      restore: {
        title: "SNS を復旧させる",
        body: "数秒以内に、スイーパーの次の実行で送信されます。",
      },
      end: "未送信のイベントをスイーパーが見つけ、送信しました。",
      over: "もう一度",
    },
    live: {
      title: "イベントの状況",
      none: "まだイベントがありません。送ってみてください。",
      done: "完了",
      doneHint: "送信済み、または通知なし",
      last: "最近のイベント",
      next: (when) => `スイーパーの次回の実行は${when}です。`,
      soon: "まもなくスイーパーが実行されます。",
    },
    stop: {
      button: "送信停止のイベントを作成",
      done: (id) => `送信の失敗が続いた場合と同じように、${id} を送信停止にしました。`,
    },
    send: {
      title: "イベントを送る",
      count: "件数",
      wrong: "1～1,000 の整数を入力してください",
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
      sns_refusesHint: "記録されたイベントは、復旧するまで未送信のままです。",
      dynamodb_refuses: "DynamoDB がトランザクションを拒否",
      dynamodb_refusesHint: "何も記録されず、SQS がメッセージを再配信します。",
      crash_share: "記録直後のクラッシュ",
      crash_shareHint: (killed) =>
        `トランザクションの後、送信の前にコンシューマーを強制終了します。これまでに ${killed} 個のプロセスを終了しました。`,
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
      steps: { minutes: "2 分進める", day: "1 日進める", month: "31 日進める" },
      hint: "送信済みイベントのインボックスの行は、既定では 30 日で期限切れになります。レシートは残ります。",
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
