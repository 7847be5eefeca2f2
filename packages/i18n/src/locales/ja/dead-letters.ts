import type { KnownReason, UndeliveredReason } from "@todoke/operations/contract";
import type { words as english, ReasonWords } from "../en/dead-letters.ts";

const reasons: ReasonWords<Exclude<KnownReason, UndeliveredReason>> = {
  not_json: {
    title: "JSON ではない",
    means: "本文が JSON ではありません。途中で切れた可能性があります。",
    action:
      "送信元に送り直しを依頼するか、本文を修正してください。フォーム、base64、gzip の場合は `decode` を追加して再処理します。",
  },
  not_an_object: {
    title: "オブジェクトではない",
    means: "本文がオブジェクトでも、オブジェクトの配列でもありません。",
    action: "送信元の不具合を直すか、本文を修正してください。",
  },
  unreadable_envelope: {
    title: "メッセージの形式を読み取れない",
    means:
      "外側の形式が壊れているか、イベントが 2,000 件、またはデコード後の本文が 4 MiB を超えています。Webhook のリクエストが読み取れない場合や大きすぎる場合も該当します。",
    action: "送信元の不具合を直すか、本文を修正してください。",
  },
  unknown_type: {
    title: "未登録のイベント種別",
    means: "この種別の定義がありません。",
    action:
      "このコンポーネント宛てなら、定義を `events` に追加するか、種別を `aliases` に追加して再処理します。別のコンポーネント宛てなら、送信元の `to` かキューを直して送り直し、これは破棄してください。本文の `type` が種別ではない場合は `overrideType` を使います。今後も不要なイベントなら、種別を `ignore` に追加します。そのイベントは削除されます。",
  },
  schema_failed: {
    title: "スキーマに合わない",
    means: "項目の不足または誤りがあります。",
    action: "スキーマを直して再処理するか、本文を修正するか、送信元に送り直しを依頼してください。",
  },
  invalid_event_id: {
    title: "イベント ID が不正",
    means:
      "ID がないか、配信のたびに変わるか、`null` や `undefined` などの文字列を含むか、1,024 バイトを超えているか、制御文字を含んでいます。",
    action:
      "本文を修正するか、`eventId` を直して再処理してください。記録済みイベントの ID は変えないでください。",
  },
  invalid_text: {
    title: "不正な文字",
    means: "途中で切れた絵文字など、Unicode として不正な文字があります。",
    action: "本文を修正し、送信元の不具合も直してください。",
  },
  definition_failed: {
    title: "イベント定義のエラー",
    means: "イベント定義の関数で例外が起きたか、誤りが見つかりました。内容はエラーに表示されます。",
    action: "修正をデプロイしてから再処理してください。",
  },
  notification_refused: {
    title: "通知の内容が不正",
    means: "SNS が受け付けない通知になるため、記録していません。",
    action: "`notify` を直してから再処理してください。",
  },
  notification_too_large: {
    title: "通知が大きすぎる",
    means: "通知がトピックのサイズ上限を超えています。",
    action: "`notify` の内容を減らしてから再処理してください。",
  },
  row_too_large: {
    title: "行が大きすぎる",
    means: "1 行が 400 KB、または合計が 4 MB を超えています。",
    action: "`write` の内容を減らしてから再処理してください。",
  },
  payload_mismatch: {
    title: "同じ ID で内容が異なる",
    means: "同じ ID で異なる内容が届きました。記録したのは最初のものだけです。",
    action:
      "どちらが正しいか送信元に確認してください。別のイベントなら、このイベントだけが新しい ID になるよう `eventId` を直して再処理します。記録済みイベントの ID は変えないでください。再試行回数だけの違いなら破棄し、`identity: (payload) => ({ ...Object(payload), attempt: null })` で比較から除きます。この場合、ペイロードの外側は比較されません。",
  },
  business_conflict: {
    title: "業務データの競合",
    means: "行がすでに存在するなど、書き込みやチェックの条件を満たしていません。",
    action: "イベントと行を比べ、破棄するか、データを直して再処理してください。",
  },
  row_missing: {
    title: "対象の行がない",
    means: "必要な行がありません。行を作るイベントより先に届いた可能性があります。",
    action: "行が作られてから再処理してください。",
  },
  not_yet: {
    title: "待機時間の超過",
    means:
      "待機時間（既定は 1 時間）または SQS が保持できる期間を過ぎても、イベント定義が `NotYet` を投げ続けました。何を待っていたかはエラーに表示されます。",
    action:
      "待っていたデータが届かない原因を調べてください（それもデッドレターになっている場合があります）。届いてから再処理するか、破棄してください。",
  },
  notification_missing: {
    title: "保存した通知がない",
    means:
      "Postgres には業務データとレシートがありますが、通知が DynamoDB にも `todoke_notifications` にもありません。",
    action:
      "別のステージが同じデータベースを使っている場合は、データベースを分けて再処理してください。このステージだけが使っている場合は、ペイロードだけを使う `notify` に変えてデプロイし、再処理します。業務データが二重に書き込まれることはありません。業務データがこのステージのもので、通知が不要なら、破棄してもかまいません。",
  },
  given_up: {
    title: "アプリが処理を断念",
    means:
      "アプリが `GiveUp` を投げたため、自動ではリトライされません。理由はエラーに表示されます。",
    action: "原因を解消してから再処理するか、本文を修正するか、破棄してください。",
  },
  rolled_back: {
    title: "送信元でロールバック",
    means:
      "`tx` 付きで送信されましたが、コンシューマーのデータベースにそのトランザクションのコミットがありません。Todoke が破棄しました。未解決になっているのは、復元された場合だけです。",
    action:
      "送信元がロールバックしたのであれば対応は不要です。コンシューマーの `database` が誤っていた場合は、修正してから復元し、再処理してください。再処理ではコミットを再確認し、実際のロールバックは再び破棄します。",
  },
  commit_unknown: {
    title: "コミットを確認できない",
    means:
      "`tx` 付きで送信されましたが、そのトランザクションがコミットされたかどうかをコンシューマーが判断できません。",
    action:
      "送信元とコンシューマーで `todoke_receipts` が別のテーブルなら、コンシューマーの `database` を修正するか、送信元の行をコンシューマー側のテーブルにコピーしてから再処理してください。それができない場合や、イベントが古くて確認できない場合は、業務データを見て判断します。ロールバックなら破棄し、コミット済みなら本文を `event` フィールドの値だけに修正します。",
  },
  write_refused: {
    title: "書き込みの拒否",
    means: "データベースが書き込みを不正として拒否しました。",
    action: "`write` かデータを直してから再処理してください。",
  },
  ended_process: {
    title: "コンシューマーの異常終了",
    means:
      "処理中に 5 回以上異常終了しました。ローカルでは `--crash` やサンドボックスのクラッシュでも起きます。",
    action: "ログで原因を調べ、解消してから再処理してください。",
  },
  chain_too_long: {
    title: "イベントの連鎖が長すぎる",
    means:
      "イベントが次のイベントを発生させる連鎖の 17 件目です。ループの可能性があるため、記録していません。",
    action:
      "ループであれば、送信しているサブスクライバーを修正してから破棄してください。そうでなければ再処理してください。件数は 1 から数え直します。",
  },
  delay_too_long: {
    title: "待機時間が長すぎる",
    means:
      "アプリが `RetryAfter` で指定した時刻まで、SQS がメッセージを保持できません。理由はエラーに表示されます。",
    action:
      "待機時間を短くするか、タイマーを使ってください。再処理するとすぐに実行されるため、実行してよい時刻になってから再処理してください。",
  },
  too_many_receives: {
    title: "受信回数の超過",
    means: "受信回数が上限（既定は 1,000 回）に達し、SQS が再配信を打ち切りました。",
    action: "原因が解消していれば再処理できます。",
  },
  paused_too_long: {
    title: "一時停止が長すぎる",
    means:
      "コンシューマーの一時停止が長引き、SQS の保持期限が近づいたため、スイーパーがメッセージを退避しました。イベント自体の問題ではありません。",
    action:
      "コンシューマーを再開してから、まとめて再処理してください。FIFO キューでは、退避したイベント間の順序が保たれます。それまで、タイマーは待機します。",
  },
};

const undeliveredReasons: ReasonWords<UndeliveredReason> = {
  subscriber_failed: {
    title: "サブスクライバーの処理に失敗",
    means: "毎回処理に失敗しました。自動では再送されません。",
    action: "サブスクライバーを直してから再送してください。",
  },
  subscriber_gave_up: {
    title: "サブスクライバーが処理を断念",
    means:
      "サブスクライバーが `GiveUp` を投げたか、SQS が保持できない長さの待機を指示したか、コードに誤りが見つかったため、自動では再送されません。理由はエラーに表示されます。",
    action: "原因を解消してから再送してください。不要なら破棄してください。",
  },
  missed: {
    title: "通知の取りこぼし",
    means:
      "処理された記録がなく、キューにも残っていません。キューのパージ、フィルター、サブスクリプションの削除、短時間のロールバック、ハンドラーの戻り値を返さないラッパーなどが考えられます。",
    action: "再送してください。意図した操作の結果なら、破棄してください。",
  },
  handler_removed: {
    title: "ハンドラーが削除された",
    means: "この通知の処理が終わる前に、デプロイでハンドラーが削除されました。",
    action:
      "ハンドラーを移動していない場合は、デプロイし直して再送してください。ガード付きで移動した場合も、移動先ではスキップされるため、元のハンドラーをガード付きのままデプロイし直して再送してください。ガードなしで移動した場合は、各イベントのページから移動先に再送してから、この通知を破棄してください。処理が不要な場合も破棄してください。",
  },
  delivery_failed: {
    title: "SNS が配信できない",
    means: "SNS が配信を打ち切りました。自動では再送されません。",
    action: "宛先の有無とポリシーを確認してから再送してください。",
  },
};

export const actions = {
  "dead_letters.redrive": "デッドレターを再処理",
  "dead_letters.correct": "デッドレターを修正",
  "dead_letters.discard": "デッドレターを破棄",
  "dead_letters.restore": "デッドレターを復元",
  "undelivered.resend": "未処理の通知を再送",
  "undelivered.discard": "未処理の通知を破棄",
  "undelivered.restore": "未処理の通知を復元",
  "job.stop": "ジョブを停止",
};

const progress = (verb: string) => (done: string, total?: string) =>
  `${total && total !== done ? `${total} 件中 ` : ""}${done} 件を${verb}：`;

export const words: typeof english = {
  deadLetters: {
    reasons,
    undeliveredReasons,
    cases: {
      other_timer: {
        title: "同じ ID の別のタイマー",
        means:
          "別の時刻のタイマーが、このイベント ID をすでに使っています。同じ ID は一度しか実行されないため、このタイマーのイベントは記録していません。",
        action:
          "そのまま再処理しても、再び拒否されます。タイマーが送るイベントのペイロードに時刻を省略可能な新しいフィールドとして追加し、値がある場合は `eventId` にも含めてください。デプロイ後、「修正して再処理」で本文にそのフィールドを追加します。再度実行する必要がなければ、破棄してください。",
      },
    },
    likely: {
      not_json: "送信元に JSON での送り直しを依頼するか、本文を修正してください。",
      unknown_type: "このコンポーネントで扱う種別なら、登録してデプロイし、再処理してください。",
      schema_failed: "スキーマを直して再処理してください。イベント側の誤りなら、本文を修正します。",
      payload_mismatch:
        "送信元が同じ ID で異なる内容を送っています。どちらが正しいか確認してください。別のイベントなら、別の ID が必要です。破棄するのは、記録済みのものの再送である場合だけです。",
      not_yet: "待っていたデータが届かない原因を調べ、届いてから再処理してください。",
      notification_missing:
        "別のステージが同じ Postgres データベースを使っている可能性があります。その場合は、データベースを分けて再処理してください。",
      given_up: "原因を解消してから再処理してください。",
      rolled_back: "再処理してください。コミットを再確認し、実際のロールバックは再び破棄します。",
      commit_unknown:
        "送信元とコンシューマーは同じ `todoke_receipts` を使う必要があります。コンシューマーの `database` を直して再処理してください。",
    },
    byCase: {
      only_in_postgres:
        "この ID は Postgres にしか記録がなく、別のステージが同じデータベースを使っていると考えられます。データベースを分けて再処理してください。",
      commit_too_old:
        "古いイベントのため、業務データを見て判断してください。コミット済みなら本文を `event` フィールドの値に修正し、ロールバックなら破棄します。",
    },
    bySender: {
      payload_mismatch: (name) =>
        `サブスクライバー \`${name}\` が送った後続イベントです。再試行の際に内容が変わったと考えられます。\`remember\` などで毎回同じ内容を送るようにしてください。破棄するのは、記録済みのものの再送である場合だけです。別のイベントなら、別の ID が必要です。`,
      unknown_type: (name) =>
        `サブスクライバー \`${name}\` が送った後続イベントです。別のコンポーネント宛てなら、\`to\` を直して送り直し、これは破棄してください。そうでなければ、種別を登録して再処理します。`,
      schema_failed: (name) =>
        `サブスクライバー \`${name}\` が送った後続イベントです。スキーマのバージョンが異なると考えられます。この内容に合うスキーマをデプロイしてから再処理してください。`,
      chain_too_long: (name) =>
        `サブスクライバー \`${name}\` が送った後続イベントです。ループであれば、修正してから破棄してください。そうでなければ再処理します。`,
    },
    forDueEvent: {
      payload_mismatch:
        "タイマーが送ったイベントで、同じ ID が別のイベントに使われています。別のイベントなら、新しい ID を付けて再処理してください。破棄するのは、記録済みのものの再送である場合だけです。",
      unknown_type:
        "タイマーが送ったイベントで、デプロイによってその種別がなくなっています。定義をデプロイするか、種別を `aliases` に追加してから再処理してください。",
      schema_failed:
        "タイマーが送ったイベントで、タイマーの設定後にスキーマが変わっています。以前の内容も受け付けるスキーマをデプロイしてから再処理してください。",
    },
    unconfirmed:
      "デッドレター内のリンクを開いて SNS のサブスクリプションを承認し、その後に破棄してください。再処理では解決しません。",
    confirmSubscription: "サブスクリプションを承認",
    kinds: {
      dead_letter: "デッドレター",
      undelivered: "未処理の通知",
    },
    unlisted: (count) =>
      `${count} 件はまだ一覧にありません。スイーパーの次回の実行でキューから読み込みます。`,
    noneYet: "一覧はまだ空です",
    none: {
      dead_letter: "未解決のデッドレターはありません",
      undelivered: "未処理の通知はありません",
    },
    noneLeft: {
      dead_letter: "この一覧に残っているデッドレターはありません",
      undelivered: "この一覧に残っている通知はありません",
    },
    noMatch: {
      dead_letter: "条件に合うデッドレターはありません",
      undelivered: "条件に合う通知はありません",
    },
    totals: {
      dead_letter: (count) => `${count} 件`,
      undelivered: (count) => `${count} 件`,
    },
    status: "状態",
    cause: "原因",
    firstFailed: "初回の失敗",
    firstFailedAt: (time) => `初回の失敗：${time}`,
    listed: "一覧への追加",
    listedSince: (time) => `一覧への追加は ${time} から`,
    causes: "原因別",
    otherwise: "これが原因でない場合：",
    oneGroup: "選択したグループ",
    list: "一覧",
    ongoing: "発生中",
    quiet: (time) => `直近 ${time}は新たな失敗なし`,
    quietSinceDeploy: "デプロイ後は新たな失敗なし",
    redriveNow: (deploy) =>
      `${deploy} のデプロイ以降、失敗していません。修正済みであれば再処理してください。`,
    succeededMeanwhile: (count, from, to) => `${from}〜${to} に同じ種別の ${count} 件が成功`,
    afterDeploy: (deploy) => `（${deploy} のデプロイ後）`,
    latest: (time) => `最新：${time}`,
    standings: {
      erased: "消去済み",
      open: "未解決",
      queued: "再処理の結果待ち",
      resent: "再送済み。処理されたかどうかはイベントのページで確認できます。",
      resolved: "解決済み",
      discarded: "破棄済み",
      meanwhile: "別の方法で解決済み（この ID はその後に記録）",
      other_version: "別の内容が記録済み（この内容は未処理）",
      other_version_sent: "別の内容が送信済み（この内容は未処理）",
      id_taken: "同じ ID が記録済み（このメッセージは未処理）",
    },
    fields: {
      event_type: "イベント種別",
      subscriber: "サブスクライバー",
      reason: "原因コード",
      message_id: "メッセージ ID",
      receive_count: "受信回数",
      version: "Todoke のバージョン",
      code_sha256: "コンシューマーのコード（SHA-256）",
    },
    technical: "技術的な詳細",
    guessed: "（推定 ID）",
    guessedBody:
      "上の ID は、本文の中の ID らしい項目から推定したものです。顧客 ID など別の ID の場合があるため、メッセージを確認してください。",
    recordedEvent: "記録済みのイベント",
    eventWithGuessedId: "推定 ID と同じ ID のイベント",
    message: "メッセージ",
    originalBody: "元の本文",
    correctedBody: "修正後の本文",
    attributes: "メッセージ属性",
    bodyHidden: "メッセージはオペレーターだけが閲覧できます。",
    bodyExpired: "30 日が過ぎたため、メッセージは削除されました。",
    keptUntil: (time) => `メッセージは ${time} まで保持されます。`,
    history: "履歴",
    steps: {
      failed: "失敗",
      redriven: "再処理",
      corrected: "修正して再処理",
      discarded: "破棄",
      restored: "復元",
      erased: "消去",
      recorded: "記録",
      already_recorded: "重複のためスキップ",
      superseded: "新しいイベントを優先",
      ignored: "対象外として無視",
      split: "分割（失敗したイベントは個別のデッドレター）",
      sent: "再送",
      handled: "サブスクライバーが処理済みのため解決",
    },
    correct: "修正して再処理",
    check: "検証",
    checkFirst: "送信する前に検証してください。元の本文は残ります。",
    snsPayload: "SNS メッセージ内のペイロード",
    wholeEnvelope: "SNS メッセージ全体",
    editEnvelope: "SNS メッセージ全体を編集する",
    changes: "元の本文からの変更",
    warnings: {
      refused: "この本文は検証に失敗しました。送信しても、再び失敗する可能性が高いです。",
      unchecked: "この本文は検証できませんでした。送信すると、再び失敗する可能性があります。",
      notApplied:
        "この本文を送信しても何も反映されません。デッドレターは解決済みになる場合があります。",
    },
    changedMeanwhile:
      "開いた後にデッドレターが変更されました。入力内容は残っています。もう一度送信すると、現在の本文を置き換えます。",
    closedMeanwhile: "このデッドレターは解決済みまたは破棄済みのため、修正できません。",
    draftLost: "以前の編集内容は復元できませんでした。これは現在の本文です。",
    rowsTicked: "一覧全体が対象の操作です。選択を解除するか、選択バーのボタンを使ってください。",
    changesByOthers: "開いた後の変更",
    redrive: {
      by: (actor, at) => `${actor} が再処理しました（${at}）。`,
      waiting: "コンシューマーはまだ処理していません。",
      failed: (reason) => `再び失敗しました：${reason}。`,
      ended: (result) => `結果：${result}。`,
    },
    sendAnyway: "それでも送信する",
    outOfOrder:
      "FIFO キューです。今送信すると、同じメッセージグループの後続イベントより後に届き、順序が入れ替わります。",
    rowsMayBeWritten: "Postgres に書き込むアプリでは、業務データがコミット済みの場合があります。",
    rowsMayBeWrittenBody:
      "「保存した通知がない」は必ずコミット済みで、ほかの原因でもクラッシュや障害の後には起こり得ます。破棄してもそのデータは残り、通知は送信されません。先に todoke_receipts でイベント ID を確認してください。",
    discardCommitted:
      "Postgres にコミット済みとみられるものも破棄する（チェックしない場合、それらは破棄されずに残ります）",
    leavesNoReceipt:
      "破棄してもレシートは作られず、強制再実行も取り消されません。後でこのイベントを再送すると、ハンドラーが実行されます。",
    verdicts: {
      valid: "問題なし",
      ignored: "無視されます",
    },
    idTaken: "この ID は記録済みのため、このイベントは反映されません。",
    confirm: (phrase) => `確認のため、次のとおり入力してください：${phrase}`,
    dialogs: {
      "dead_letters.redrive": {
        verb: "再処理",
        submit: (count) => `${count} 件を再処理`,
        bodyForOne:
          "コンシューマーがもう一度処理します。同じイベントが二重に反映されることはありません。原因が残っていれば再び失敗します。",
        body: "コンシューマーがもう一度処理します。同じイベントが二重に反映されることはありません。原因が残っていれば再び失敗します。",
      },
      "dead_letters.discard": {
        verb: "破棄",
        submit: (count) => `${count} 件を破棄`,
        bodyForOne: "破棄すると処理されません。30 日間は「破棄済み」から復元できます。",
        body: "破棄したものは処理されません。30 日間は「破棄済み」から復元できます。",
      },
      "dead_letters.restore": {
        verb: "復元",
        submit: (count) => `${count} 件を復元`,
        bodyForOne: "未解決の状態に戻します。送信はしません。",
        body: "未解決の状態に戻します。送信はしません。",
      },
    },
  },
  jobs: {
    title: "ジョブ",
    results: "1 件ごとの結果",
    result: "結果",
    noneYet: "結果はまだありません",
    stop: "停止",
    stopTitle: "ジョブを停止",
    stopped: "ジョブを停止しました。処理済みの分はそのまま残ります。",
    ended: (state, outcomes) => `${state}：${outcomes}。`,
    leftFilter: "条件から外れた",
    nothingFound: "対象はありませんでした",
    noFilter: "すべて（絞り込みなし）",
    matchedAt: (at) => `${at} 時点の該当分です。それ以降に該当したものは含みません。`,
    stopReason: "画面から停止",
    rate: "速度の上限",
    perSecond: (events) => `毎秒 ${events} 件`,
    takes: (duration) => `この速度では、完了まで ${duration}以上かかります。`,
    states: {
      running: "実行中",
      watching: "結果を確認中（最長 2 分）",
      done: "完了",
      stopped: "停止",
      failed: "失敗",
    },
    succeeded: (count, total) => `${total} 件中 ${count} 件が成功`,
    processed: progress("処理"),
    redriven: progress("再処理"),
    outcome: {
      sent: "送信済み",
      still_pending: "送信待ちのまま",
      already_sent: "送信済みのため対象外",
      not_found: "見つからない",
      nothing_to_publish: "通知なしのため対象外",
      conflict: "別の操作と競合",
      moved: "処理待ち",
      recorded: "記録",
      already_recorded: "重複",
      superseded: "新しいイベントを優先",
      ignored: "無視",
      split: "個別のデッドレターに分割",
      came_back: "再び失敗",
      discarded: "破棄",
      needs_force: "Postgres にコミット済みとみられるため破棄せず",
      restored: "復元",
      expired: "期限切れ",
      not_sent: "送信できず",
    },
    byOthers: {
      taken: "別のジョブが引き継ぎ",
      resolved_by_job: "別のジョブで解決済み",
      resolved: "すでに解決済み",
      discarded: "別のジョブで破棄済み",
      restored: "別のジョブで復元済み",
      failed_again: "別のエラーですでに再失敗",
    },
    otherJob: "そのジョブを開く",
    of: (outcome, figure, reason) => `${outcome} ${figure} 件${reason ? `（${reason}）` : ""}`,
    list: "、",
  },
};
