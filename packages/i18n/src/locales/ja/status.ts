// The Japanese texts of the overview and the alerts. ../en/status.ts defines the keys.
import type { words as english } from "../en/status.ts";

export const words: typeof english = {
  chart: {
    asTable: "表で見る",
    asChart: "グラフで見る",
    time: "時刻",
    nothing: (title) => `${title}：この期間のデータはありません。`,
    deploy: (last) => `最終デプロイ：${last}`,
    unfinished: "集計中",
    total: "合計",
    summary: (name, last, most) => `${name}：直近 ${last}、最大 ${most}`,
  },
  overview: {
    state: {
      loading: "確認しています…",
      api: "API",
      unknown: "状態は不明です。",
      unanswered: (service) => `${service} が応答しません。`,
      noProgress: (name) => `${name} の最新の数値がありません。`,
      silent: (name) =>
        `${name} に処理待ちの通知がありますが、進捗の報告がありません。ログを確認してください。`,
      noDataSince: (service, at) => `${at} 以降、${service} が応答していません。`,
      old: (at, sentence) => `${at} 時点：${sentence}`,
      nothingYet: "まだイベントがありません。",
      sentence: (cause) => `${cause}。`,
      act: "対応が必要です。",
      wait: "今のところ対応は不要です。",
      healthy: "問題はありません。",
    },
    activity: {
      sending: "イベントは正常に記録・送信されています。",
      recording: "イベントは正常に記録されています。",
      onlyKnown: "直近のイベントは、重複か、より新しいものが適用済みのものでした。",
      ignoring: "直近のイベントは、無視する設定のものでした。",
      notRecording: "直近 1 分間に、新しく記録するイベントはありませんでした。",
      silent: (time) => `最後のイベントから ${time}経過しています。`,
    },
    asOf: (at) => `以下は ${at} 時点の数値です。`,
    estimates: "この期間のクラッシュやアップグレードなどにより、グラフは概算です。",
    delays:
      "AWS では、キューの件数は 1 分ほど、最も古いメッセージの経過時間は数分遅れて反映されることがあります。",
    nothingYetBody: "イベントキューにメッセージを送ると、数秒以内にここに表示されます。",
    openSandbox: "サンドボックスから送る",
    problems: "発生中の問題",
    problemCount: (count) => `問題 ${count} 件`,
    age: (time) => `${time}前から`,
    units: {
      waiting: (count) => `待機 ${count} 件`,
      unsent: (count) => `未送信 ${count} 件`,
      overdue: (count) => `送信遅れ ${count} 件`,
      events: (count) => `${count} 件`,
      warnings: (count) => `警告 ${count} 件`,
      requests: (count) => `${count} 件`,
    },
    severity: { critical: "重大", warning: "注意", info: "自動復旧" },
    waiting: "待機中",
    buttons: {
      events: "イベントを表示",
      retrying: "再試行中のイベントを表示",
      sweeper: "スイーパーを開く",
      subscribers: "サブスクライバーを開く",
      system: "システムを開く",
      job: "実行中のジョブを表示",
      log: "コンシューマーのログを開く",
      dead_letter: "確認して対処",
      undelivered: "確認して再送",
      types: "イベント種別を開く",
    },
    cards: {
      sources: {
        consumer: "コンシューマー",
        lambda: "Lambda",
        dynamodb: "DynamoDB",
        postgres: "Postgres",
        dead_letters: "デッドレターの保存",
        sns: "SNS",
      },
      outages: {
        consumer: () => "コンシューマーが起動できません",
        lambda: () => "Lambda がコンシューマーを実行できません",
        dynamodb: (since) => `${since} から DynamoDB に書き込めません`,
        postgres: (since) => `${since} から Postgres に書き込めません`,
        dead_letters: (since) => `${since} からデッドレターを保存できません`,
        sns: (since) => `${since} から SNS に送信できません`,
      },
      advice: {
        consumer: "エラーを修正するかロールバックするまで、イベントは記録されません。",
        lambda: "スロットリングの可能性があります。関数の予約済み同時実行数を確認してください。",
        vpc: "関数を VPC に接続できません。`vpc` の設定を確認してください。",
        key: "KMS キーを使用できません。キーの状態とポリシーを確認してください。",
        dynamodb:
          "AWS 側の障害の可能性があります。AWS Health を確認してください。イベントは SQS が再試行します。",
        throttled:
          "書き込みがスロットリングされています。テーブルのキャパシティを確認してください。イベントは SQS が再試行します。",
        table:
          "テーブルにアクセスできません。`tables` に含めているか、名前を直接書いていないかを確認してください。イベントは SQS が再試行します。",
        postgres:
          "データベースが書き込みを受け付けているか確認してください。イベントは SQS が再試行します。",
        postgresDenied:
          "アクセスが拒否されています。コンシューマーの DB ユーザーを確認してください。イベントは SQS が再試行します。",
        migration:
          "マイグレーションが未適用の可能性があります。適用してください。イベントは SQS が再試行します。",
        connections:
          "接続数が上限に達しています。コンシューマーの同時実行数を下げてください。イベントは SQS が再試行します。",
        dead_letters:
          "SQS が再試行します。デッドレターのテーブルとキューの権限を確認してください。",
        sns: "AWS 側の障害の可能性があります。AWS Health を確認してください。",
        snsDenied: "送信が許可されていません。トピックの権限を確認してください。",
        snsThrottled: "送信がスロットリングされています。アカウントのクォータを確認してください。",
        noTopic: "トピックが存在しません。`todoke check` を実行してください。",
        recovered: "失敗したメッセージは 200 秒以内に SQS が再試行します。",
        devStopped:
          "キュー内のイベントと通知は保持されます。sst dev を起動するか、sst deploy を実行して AWS 上で処理してください。",
        load: "load() の読み取り先や呼び出し先を確認してください。",
        transaction:
          "transaction() の関数が RetryAfter で待機を指示しています。何を待っているか確認してください。",
        notYet:
          "イベント定義が NotYet で待機を指示しました。SQS が再試行し、待機時間を過ぎるとデッドレターになります。",
        waitEnds: "待っているデータが届かない原因を調べてください。",
        typeIgnored:
          "定義のスペルミスの可能性があります。修正して、送信元から再送してください。不要な種別なら、`ignore` に完全な名前を追加してください。",
        rowMissing: "更新対象の行がまだありません。期限まで SQS が再試行します。",
        notCommitted: "送信元のトランザクションがまだ終わっていません。コミット後に処理されます。",
        noDatabase:
          "`createConsumer` に `database` オプションがありません。追加してデプロイしてください。イベントはキューに残り、その後に処理されます。",
        commitUnknown:
          "送信元とコンシューマーが同じ `todoke_receipts` テーブルを使うようにしてください。1 時間後にデッドレターになります。",
        subscriberWaits:
          "サブスクライバーが NotYet で待機を指示しました。SQS が再試行し、待機時間を過ぎると未処理になります。",
        hotRow:
          "同じ行に更新が集中しています。加算だけであれば、その書き込みを `mergeable` で囲んでください。それ以外の場合は、更新先の行を分散してください。",
        paused:
          "再開するまでイベントは記録されません。待機中のイベントは、SQS の保持期限が切れる前にスイーパーがデッドレターに退避します。",
        stopped:
          "送信の失敗が続いたか、SNS が通知を拒否したため、再試行を止めました。原因を修正してから再送してください。",
        undelivered: "自動では再送されません。サブスクライバーの復旧後に再送してください。",
        subscriber: "サブスクライバーのログを確認してください。通知は再試行されます。",
        stalled:
          "関数がクラッシュまたはタイムアウトしている可能性があります。ログを確認し、何もなければ `todoke check` を実行してください。",
        notInvoked:
          "処理中のメッセージがなく、関数が呼び出されていない可能性があります。`todoke check` を実行してください。",
        behind: "処理が追いついていません。関数のログと同時実行数を確認してください。",
        keepFailing:
          "同じメッセージの再試行が続いています。理由は再試行中のイベントの一覧で確認できます。",
        publishing: "スイーパーの送信が追いついていません。直近の実行を確認してください。",
        slow: "関数が混み合っているようです。続く場合はログを確認してください。",
        catchingUp: "スイーパーが順に送信します。",
        sweeper: "スケジュールが有効か確認してください。",
        sweeperFailing: "直近の実行のエラーを確認してください。",
        sweeperPaused: "一時停止が不要になったら再開してください。",
      },
      byCause: {
        result_dropped: () => ({
          title: "ラッパーがコンシューマーの戻り値を返していません",
          effect: "再試行が必要なメッセージを Lambda が削除するため、そのイベントは失われます。",
          advice:
            "コンシューマーを一時停止し、ラッパーがハンドラーを await して戻り値を返すように修正してデプロイしてください。失われたイベントは送信元から再送してください。",
        }),
        all_ignored: ({ since }) => ({
          title: "すべてのイベントが無視されています",
          effect: `${since} のデプロイ以降、1 件も記録されていません。`,
          advice:
            "無視されたメッセージは削除されます。コンシューマーの `ignore` を確認するかロールバックし、送信元から再送してください。",
        }),
        all_rolled_back: ({ since }) => ({
          title: "tx 付きのイベントがすべてロールバック扱いで破棄されています",
          effect: `${since} 以降、コミットが 1 件も確認できていません。`,
          advice:
            "送信元がコミットしている場合は、コンシューマーの `database` が送信元のデータベースのコピーを指している可能性があります。破棄されたイベントを復元できる 30 日以内に修正してください。",
          button: "破棄されたイベントを表示",
        }),
        subscriber_missing: ({ subscriber }) => ({
          title: `${subscriber} のサブスクリプションがありません`,
          advice:
            "通知は届かず、SNS にも残りません。`todoke check` を実行して復旧方法を確認し、復旧後に届かなかったイベントを再送してください。",
        }),
        sent_again: ({ subscriber }) => ({
          title: `${subscriber} に通知を再送しました`,
          advice: "キューで待機中です。まだ処理されていません。",
        }),
        checking_missed: ({ subscriber }) => ({
          title: `${subscriber} にほかの取りこぼしがないか確認中です`,
          advice:
            "直近のイベントはまだチェックしていません。30 分ほど後にもう一度確認してください。",
        }),
        webhooks_unknown: () => ({
          title: "Webhook の拒否を確認できません",
          advice:
            "スイーパーが CloudWatch のメトリクスを取得できません。CloudWatch にアクセスできるか確認してください。",
        }),
        alerts_failing: () => ({
          title: "アラートを送信できません",
          advice:
            "`alerts` に指定した Slack の Webhook またはトピックを確認してください。スイーパーが毎分再試行します。",
        }),
      },
      webhook: {
        title: (name, why) => `Webhook ${name} がリクエストを拒否しています（${why}）`,
        unnamed: "Webhook がリクエストを拒否しています",
        effect: (count) => `${count} 件のリクエストが拒否され、キューに届いていません。`,
        ends: "Webhook がイベントを受け付け、拒否が止まると解消します。",
        accepted: (at, end) =>
          `${at} にイベントを受け付けました。新たな拒否がなければ ${end} 頃に解消します。`,
        reasons: {
          wrong_signature: ["署名の不一致", "シークレットが送信元と同じか確認してください。"],
          wrong_token: ["トークンの不一致", "トークンが送信元と同じか確認してください。"],
          invalid_secret: ["シークレットの形式が不正", "正しい形式はルートのログで確認できます。"],
          wrong_provider: [
            "別のプロバイダーの署名またはトークン",
            "`provider` の指定と、送信元に登録した URL を確認してください。",
          ],
          wrong_time: ["時刻のずれ", "サーバーの時刻を確認してください。"],
          too_large: ["6 MiB 超過", "送信元でデータ量を減らしてください。"],
          body_read: [
            "ボディが読み取り済み",
            "ボディを読むミドルウェアをこのルートから外してください。",
          ],
          not_sent: ["SQS への送信失敗", "エラーはルートのログで確認できます。"],
        },
        unknown: ["ログを参照", "ルートのログで `refused` を検索してください。"],
      },
      pause: {
        title: (name) => `${name} が再試行を延期しています`,
        effect: (at) => `アプリが RetryAfter を投げました。最後の再試行の予定は ${at} です。`,
        short: "待機の後に SQS が再試行します。",
        mayHide:
          "ほかのメッセージグループも止まっている場合は、関数が動いていない可能性があります。`todoke check` を実行してください。",
        long: "延期が続き、処理が遅れています。呼び出し先のサービスのレート制限を確認してください。",
      },
      typeMissed: {
        title: (name, type) => `${name} が ${type} のイベントを取りこぼしています`,
        skipped: "ハンドラーがないため、スキップされています。",
        filtered: "フィルターで除外されています。",
        alias: (name) => `指定されている ${name} は、現在はエイリアスです。`,
        misspelled: (name) => `指定されている ${name} は、どの定義にもありません。`,
        places: (hasFilter) => (hasFilter ? "`types` と `on`" : "`on`"),
        add: (type, places) => `${places} に ${type} を追加してデプロイしてください。`,
        correct: (places) => `${places} のスペルを直してデプロイしてください。`,
        replay: (type) =>
          `取りこぼしたイベントは、サブスクライバーのページの「再送」で ${type} を選んで送れます。`,
      },
      typeIgnored: (type) => `${type} のイベントが記録されなくなりました`,
      deleted: (count) => `${count} 件がワイルドカードで無視され、削除されました。`,
      sendAgain: "必要なイベントは、送信元から再送してください。",
      waits: (count, at, when) => `${count} 件が待機中です。最初の期限は ${at}（${when}）です。`,
      waitEnds: (count, type, subscriber) =>
        `${subscriber && `${subscriber} で `}${type} のイベント ${count} 件が、待機時間の半分を過ぎました`,
      othersContinue: "該当するイベントは SQS が再試行し、ほかのイベントの処理は続きます。",
      fifo: {
        othersContinue:
          "該当するイベントは SQS が再試行します。処理が続くのは、ほかのメッセージグループだけです。",
        heldGroups: (count) => `${count} 個のメッセージグループが止まっています。`,
        heldMessages: (count) => `後続の最大 ${count} 件が待機中です。`,
        onlyDelivered: (listed, total) =>
          `キューの ${total} 件のうち、「再試行中」に表示されるのは SQS が配信済みの ${listed} 件です。`,
        groupsWait: "同じメッセージグループの後続も待機します。",
        hotRow: "行ごとにメッセージグループを分ける方法もあります。",
        behind: "同じメッセージグループは 1 バッチずつ処理されます。",
      },
      consumerSlow: (time) => `一部のイベントがコンシューマーの処理を ${time}待っています`,
      slow: (name, time) => `一部の通知が ${name} の処理を ${time}待っています`,
      consumerStalled: "コンシューマーの処理が止まっています",
      consumerBehind: (time) => `コンシューマーの処理が ${time}遅れています`,
      grows: (name) => `${name} の処理が追いつかず、キューが増え続けています`,
      shrinks: (name) => `${name} の処理が遅れています（解消中）`,
      rates: (arriving, finished) => `1 分あたり到着 ${arriving} 件、完了 ${finished} 件です。`,
      conflicts: (count) => `${count} 件が行の競合で再試行中です。`,
      retried: (count) => `${count} 件が失敗し、再試行中です。`,
      recurs: (name) => `${name} の障害が繰り返し発生しています`,
      failedMinutes: (count) => `直近 10 分のうち ${count} 分で書き込みが失敗しました。`,
      holdsGroup: (event, group) =>
        `イベント ${event} がメッセージグループ ${group} の後続を止めています。`,
      noDatabase: "コンシューマーが tx 付きのイベントのコミットを確認できません",
      commitUnknown: "送信元とデータベースまたはスキーマが異なるため、イベントが待機しています",
      notCommitted: (type) => `${type} のイベントが、送信元のコミットを待っています`,
      stalled: (name) => `${name} の処理が止まっています`,
      behind: (name, time) => `${name} の処理が ${time}遅れています`,
      nothingFinished: (since) => `${since} 以降、1 件も完了していません。`,
      oldestFrom: (at) => `最も古いものは ${at} からです。`,
      notRetried: (count) => `未送信のイベント（${count} 件）は再試行されません。`,
      failed: (count, type) => `${type} が ${count} 件失敗しました`,
      messagesFailed: (count) => `${count} 件のメッセージを処理できませんでした`,
      crashed: (count, type) =>
        `${count} 件の${type ? ` ${type} ` : "メッセージ"}でコンシューマーがクラッシュしました`,
      subscriberWaiting: (count) => `${count} 件の通知が処理待ちです。`,
      lastFailed: (name, at) => `${name}：直近の試行（${at}）は失敗しました`,
      queued: (count) => `キューで ${count} 件が待機中です。`,
      pending: (count) => `${count} 件の通知が未送信です。`,
      notSent: (since) => `${since} から未送信の通知があります`,
      sentAfterwards: "復旧後はスイーパーが送信します。",
      sentLater: "SNS が復旧すると、スイーパーが自動で送信します。",
      sentAfterResume: "SNS の復旧後、スイーパーを再開すると送信されます。",
      recovered: "イベントを記録できる状態に戻りました",
      devStopped: "sst dev が起動していません",
      loadOf: (type) => `${type} の load()`,
      transactionOf: (type) => `${type} の transaction()`,
      notYet: (type, subscriber) =>
        `${subscriber && `${subscriber} で `}${type} のイベントが、必要なデータの到着を待っています`,
      since: (at) => `${at} から`,
      catchingUp: (count, time) => `未送信分を送信中です（残り ${count} 件、約 ${time}）`,
      consumerPaused: (by, at) => `${by} が ${at} にコンシューマーを一時停止しました`,
      pausedElsewhere: "イベントソースマッピングがダッシュボード以外から無効にされています。",
      changing: "Lambda への反映に 1 分ほどかかることがあります。",
      changeRefused: "Lambda が変更を拒否したため、まだ反映されていません。毎分再試行します。",
      sweeperLate: (since) => `${since} 以降、スイーパーが実行されていません`,
      sweeperNever: "スイーパーが一度も実行されていません",
      sweeperFailing: "スイーパーが失敗しています",
      sweeperPaused: (by, at) => `${by} が ${at} にスイーパーを一時停止しました`,
      reason: (reason) => `理由：${reason}`,
      resumes: (when) => `${when}に再開`,
      stopped: (count) => `送信停止のイベントが ${count} 件あります`,
      failing: (name, since) => `${since} から ${name} が失敗しています`,
      latest: (when) => `最新：${when}`,
      lastDeploy: (at) => `最終デプロイ：${at}`,
      afterDeploy: (at) => `${at} のデプロイ後に発生`,
      count: {
        dead_letter: (count) => `デッドレター ${count} 件`,
        undelivered: (count) => `未処理の通知 ${count} 件`,
      },
      errorHint: (name) =>
        `${name ? `${name} ` : "コード"}でエラーが発生しました。エラーメッセージは、オペレーターがダッシュボードで確認できます。`,
      job: {
        dead_letter: (by, at) =>
          `${by} が ${at} に開始した再処理を、この一部または全部に対して実行中です。`,
        undelivered: (by, at) =>
          `${by} が ${at} に開始した再送を、この一部または全部に対して実行中です。`,
        wait: "結果が出るまでお待ちください。",
        stillFails: "開始後にも失敗しているため、ジョブの結果を確認してください。",
      },
      otherCauses: "上記のグループ以外のものです。",
      notReadYet: {
        dead_letter: "スイーパーの次回実行後に一覧に表示されます。",
        undelivered: "サブスクライバーと理由は、スイーパーの次回実行後に表示されます。",
      },
      undelivered: (count, subscriber, type) =>
        `${subscriber} で${type && ` ${type} の`}通知 ${count} 件が未処理です`,
      noSubscriber: "サブスクライバー",
    },
    ttl: {
      kept: "送信済みの保持期間",
      days: (days) => `${days} 日`,
      unsent: "未送信の間は期限なし",
      expiring: "24 時間以内に期限切れ",
      receipts: "期限後も重複はスキップ",
    },
    charts: {
      range: "期間",
      ranges: { five: "5 分", quarter: "15 分", hour: "1 時間", day: "24 時間" },
      flow: "記録と送信",
      per: { minute: "1 分あたり", hour: "1 時間あたり" },
      sent_consumer: "コンシューマーが送信",
      sent_redelivery: "再配信で送信",
      sent_sweeper: "スイーパーが送信",
      sent_operator: "オペレーターが送信",
      delay: "送信までの時間",
      delayIs: "記録から送信まで",
      p50_ms: "中央値",
      p95_ms: "95 パーセンタイル",
    },
  },
};
