import type * as english from "../en/erase.ts";

export const actions: typeof english.actions = {
  "event.erase": "イベントの内容を消去",
  "dead_letters.erase": "デッドレターの内容を消去",
  "undelivered.erase": "未処理の通知の内容を消去",
  "note.erase": "理由・エラー・推定 ID を消去",
  "remembered.erase": "サブスクライバーの保存結果を消去",
  "refusal.erase": "サブスクライバーが保存した書き込み拒否を消去",
  "timer.erase": "イベントが設定したタイマーを消去",
};

export const words: typeof english.words = {
  erase: {
    title: "個人データ",
    find: "保存されている内容を探す",
    value: "値",
    valueHint: "メールアドレス、氏名、顧客番号、イベント ID など。入力した値はログに残りません。",
    start: "探す",
    searches: {
      running: "検索しています…",
      paused: "検索は完了していません。",
      done: "検索が完了しました。",
    },
    nothing: "このコンポーネントでは、この値は見つかりませんでした",
    hits: "検索結果",
    kinds: {
      event: "イベント",
      dead_letter: "デッドレター",
      undelivered: "未処理の通知",
      note: "理由・エラー・推定 ID",
      remembered: "サブスクライバーの保存結果",
      refusal: "サブスクライバーが保存した書き込み拒否",
      timer: "タイマー",
    },
    states: {
      finished: "完了",
      unfinished: "未完了",
      queued: "再処理中（後で再検索してください）",
      erased: "消去済み",
    },
    storedAgain:
      "メッセージが SQS に残っていると、次の試行でこの内容が再び保存されます。処理が終わってから再検索してください。",
    inEventId: "イベント ID にこの値が含まれています。イベント ID は消去できません。",
    selectFinished: (count) => `完了済みの ${count} 件を選択`,
    selectFirst: "消去する項目を選択してください。",
    submit: (count) => `${count} 件を消去`,
    warning:
      "この操作は元に戻せません。消去した項目は再送、再処理、復元ができなくなります。理由は操作履歴に残るため、個人データを書かないでください。",
    consent: (count) => `未完了の ${count} 件も、処理を中止して消去する`,
    consentHint:
      "未送信の通知は送信されず、タイマーは実行されず、未解決のデッドレターは処理されません。保存結果や書き込み拒否の記録を必要とするサブスクライバーは失敗するため、残りの処理は手作業になります。",
    consentFirst: "未完了の項目の処理を中止することを確認してください。",
    reasonExample: "消去依頼 1042",
    done: (count) => `${count} 件を消去しました。`,
    already: (count) => `${count} 件は、直前の試行などですでに消去されています。`,
    gone: (count) =>
      `${count} 件はすでに存在しないため、消去していません。なくなったタイマーは発火済みです。そのイベントを一覧で確認してください。`,
    mayHaveMore: "応答がなかったリクエストで消去された可能性があります。",
    notYet: (count) => `残りは ${count} 件です。`,
    changed: (count) =>
      `${count} 件は検索後に変更されたため、消去していません。一覧を確認してください。`,
    erasedAt: (time) => `内容は ${time} に消去されました。`,
    otherComponents:
      "検索の対象は、この Todoke コンポーネントだけです。アプリにほかのコンポーネントがある場合は、それぞれのダッシュボードでも検索してください。",
    remainsTitle: "消去されないもの",
    remains:
      "イベント ID、ハッシュ、アプリのテーブル、Postgres、キュー内のメッセージ、バックアップ、ログ、サブスクライバーが受信済みの内容は残ります。同じイベントが再び届いた場合は、引き続き重複としてスキップされます。詳しくは docs/personal-data.md を参照してください。",
  },
};
