import type * as english from "../en/retrying.ts";

export const words: typeof english.words = {
  retrying: {
    reasons: {
      not_yet: "意図的に待機中（NotYet）",
      row_missing: "必要な行の作成待ち",
      not_committed: "送信元のコミット待ち",
      no_database: "コンシューマーに database の設定なし",
      commit_unknown: "送信元とデータベースまたはスキーマが不一致",
      behind_a_failure: "先行イベントの完了待ち",
      claimed: "同じ通知を別プロセスが処理中",
      load_failed: "load() が失敗",
      handler_failed: "ハンドラーが失敗",
      row_changed: "読んだ行の変更が続いている",
      transaction_conflict: "同じ行への書き込みが競合",
      throttled: "データベースがスロットリング中",
      unavailable: "データベースに接続できない",
      out_of_time: "関数の実行時間が不足",
      not_published: "記録済みだが未送信",
      not_marked: "送信済みの記録に失敗",
      not_dead_lettered: "デッドレターの保存に失敗",
    },
    postgres: "Postgres に接続できない",
    transaction: "transaction() が失敗",
    storedRows: {
      committed: "`once()` の書き込みはコミット済みです。再試行しても二重には書き込まれません。",
      maybe_committed:
        "`once()` の書き込みはコミット済みの可能性があります。再試行では、Postgres に未反映の場合のみ書き込みます。",
    },
    onceRepeated:
      "ハンドラーが `once()` を 2 回呼び出したため、この通知の処理は完了できません。コミット済みなのは 1 回目の書き込みのみです。残りの処理は手作業で行い、通知を破棄してください。",
    earlierAttempt: {
      refusal: {
        kept: "書き込み拒否が保存されています。再送しても、`once()` は毎回同じエラーを投げます。ハンドラーが注文などをすでに断っている場合は、失敗している後続の処理を直してください。そうでなければ、拒否の直後に `NotYet` を投げてください。",
        kept_for_fallback:
          "書き込み拒否が保存されています。ハンドラーの代替処理を Postgres がコミットまたは拒否するまで保持されます。Postgres に接続できる状態で、ハンドラーが代替処理をもう一度呼び出す必要があります。",
        removed:
          "`once()` は、以前の試行で保存された書き込み拒否を投げました。この拒否は解除済みのため、次の試行では改めて書き込みを試みます。",
        erased:
          "保存されていた書き込み拒否が消去されたため、この通知の処理は完了できません。残りの処理は手作業で行い、未処理になった通知を破棄してください。",
      },
      result:
        "`remember()` は以前の試行の保存結果を返しており、呼び出しは再実行されません。失敗している後続の処理を直してください。呼び出しをやり直すには、サブスクライバーのインボックスで、この通知の項目から属性 `remembered` を削除してください。",
      ofAny: (text) =>
        `少なくとも 1 件は次の状態です（対応の前に 1 件ずつ確認してください）。${text}`,
    },
    consumer: "コンシューマー",
    columns: {
      reason: "原因",
      first: "初回の試行",
      next: "次の試行",
      deadline: "期限",
    },
    reader: "処理する関数",
    group: "メッセージグループ",
    unread: "メッセージ",
    dueNow: "配信待ち",
    holdsGroup: "同じグループの後続が待機中",
    behind: "先行イベント",
    legend:
      "待ち時間の長い順です。期限を過ぎるとデッドレター（サブスクライバーでは未処理）になります。",
    nothing: "再試行中のイベントはありません",
    queuesEmpty: "キューに処理待ちのメッセージはありません。",
    noneListed: "一覧に載っているイベントはありません",
    whenListed:
      "イベントは、試行が失敗するか待機を選んだ時点で一覧に載ります。関数が実行されていない、コンシューマーがクラッシュまたはタイムアウトした、または DynamoDB が書き込みを拒否した場合は載りません。",
    inQueue: (reader, messages, inFlight) =>
      `${reader}：キューに ${messages} 件あり、うち ${inFlight} 件が処理中または再試行待ちです。`,
    queueUnknown: (reader) => `${reader}：SQS からメッセージ数を取得できません。`,
    toOverview: "概要を開く",
    incomplete: "一覧に載っていないイベントがある可能性があります",
    gaps: {
      dynamodb:
        "DynamoDB がコンシューマーの書き込みを拒否しているため、再試行の情報を保存できていない可能性があります。",
      stalled: (reader) =>
        `${reader}：処理が止まっています。クラッシュやタイムアウトで終わった試行は一覧に載らないことがあります。`,
      paused:
        "コンシューマーは一時停止中です。そのイベントは一覧から消え、再開すると再び表示されます。",
      capped: (reader) =>
        `${reader}：件数が多いため、一部だけを読み込みました。ID 全体で検索すれば、どのイベントも見つかります。`,
      unlisted: (reader, inFlight, listed) =>
        `${reader}：SQS では ${inFlight} 件が処理中または再試行待ちですが、一覧には ${listed} 件しかありません。残りは処理中か、試行の情報が保存されていません。`,
      subscribers: "SNS または SQS が応答しないため、サブスクライバーの分は表示できません。",
    },
    notRecorded: "このイベントはまだ記録されていません",
    notRecordedBody: "再試行中です。メッセージは SQS にあり、再び配信されます。",
    atSubscriber: (name) => `${name} が再試行中`,
    showAll: "すべて表示",
    text: "検索語",
  },
};
