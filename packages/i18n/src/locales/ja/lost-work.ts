import type { Cause, LostWorkCode } from "@todoke/operations/contract";
import type { words as english } from "../en/lost-work.ts";

export const actions = { "lost_work.mark_fixed": "処理の欠落を対応済みに変更" };

type Parts = Readonly<Partial<Record<string, string>>>;

/** It also has codes that no function gives, because a stored row can have them. */
const buildWarningTexts = ({
  step = "…",
  before = "…",
  after = "…",
  type = "…",
  name = "…",
}: Parts): Record<LostWorkCode, string> & Record<string, string> => ({
  late_write: `${step} が DynamoDB への書き込みを await せずに開始しました。トランザクションの外なので、再配信のたびに繰り返されます。書き込みは write() から返してください。`,
  subscriber_renamed: `サブスクライバーの名前が ${before} から ${after} に変わったため、処理済みのイベントが再び届くと二重に処理されます。名前を元に戻してください。`,
  handler_removed: "再試行中の通知が、ハンドラーの削除によりスキップされました。",
  follow_up_id_changed: `再試行で ${type} が前回と違う ID で送信されたため、両方が適用されます。ID は、通知と remember() の結果だけから作ってください。`,
  failed_after_once:
    "once() のコミット後にハンドラーが失敗しました。再実行はされません。ほかの処理をすべて await してから once() を呼んでください。",
  once_repeated:
    "once() が 2 回呼ばれ、2 回目は何も書き込んでいません。書き込みは 1 回の呼び出しにまとめてください。",
  once_after_return:
    "ハンドラーの終了後に once() が呼ばれ、何も書き込んでいません。await してください。",
  step_after_once: `once() の後に ${name}() が呼ばれ、実行されていません。once() は最後に呼んでください。`,
  step_after_return: `ハンドラーの終了後に ${name}() が呼ばれ、実行されていません。await してください。`,
  handler_returned_writes: "ハンドラーが返した書き込みは実行されません。once() に渡してください。",
  handler_work_failed:
    "ハンドラーが await していない処理が失敗しました。await するか、エラーを catch してください。",
  transaction_awaited:
    "transaction() を once() に渡さずに await したため、行が書き込まれていません。await once(transaction(…)) と書いてください。",
  sql_late_query:
    "トランザクションの終了後に tx が使われました。クエリは拒否され、行が書き込まれていません。各クエリを await してください。",
  sql_failed_late:
    "SQL 関数が開始した Promise が、トランザクションの終了後に失敗しました。各 Promise を await してください。",
  sql_second_connection:
    "SQL 関数が別の接続で書き込みました。トランザクションの外なので、再試行のたびに繰り返されます。この関数では更新の消失も防げません。すべてのクエリに tx を使ってください。",
  sql_nested_transaction:
    "SQL 関数の中で transaction() が呼ばれています。内側の関数は実行されません。代わりに tx を渡してください。",
});

function translate({ reason = "", warning = "", warning_parts: parts }: Cause): string {
  const text = new Map(Object.entries(buildWarningTexts(parts ?? {}))).get(reason);
  if (text === undefined) return warning;
  // Stored rows can lack the parts. The names and the place are then only in the English text.
  const details = parts ? parts.at : warning;
  return details ? `${text}（${details}）` : text;
}

const effects = { lost: "欠落", doubled: "重複", unknown: "欠落または重複" };

export const words: typeof english = {
  lostWork: {
    title: (name, type, effect) =>
      `${name} で${type && ` ${type} の`}処理の${effects[effect]}が起きました`,
    warning: translate,
    advice: "コードと、影響を受けたイベントのデータを直してから、対応済みにしてください。",
    renamed: "その後、対応済みにしてください。",
    handlerRemoved:
      "ガードなしでハンドラーを移動した場合は、該当するイベントだけを移動先に再送してください。それ以外の場合は、元のハンドラーを（ガードがあればそのまま）デプロイし直して再送してください。",
    list: "一覧は最初の警告から最後の警告までのイベントで、正常なものも含まれることがあります。",
    exactList: "該当するイベントはすべて特定済みで、一覧に正常なものは含まれません。",
    fixFirst:
      "先に修正をデプロイしてから、未対応のイベントを選択してください。対応後も一覧には残ります。対応の履歴は各イベントのページで確認できます。",
    selectAll: "すべて選択",
    inexact: "一部の ID が保存されていません。対象期間のイベントを表示する",
    closed: "この問題はすでに閉じられています",
    showAll: "この一覧は対象期間の一部です。全期間を表示する",
    lastSeen: (at) => `最後の検出は ${at} です。`,
    stays: (at) => `表示期限：${at}`,
    returned: "対応済みにした後で再発しました。",
    hasMarked: (at) => `件数と一覧には、${at} までの対応済みの分も含まれます。`,
    mayRemain: "コードと行が修正されたかどうかは、Todoke では判断できません。",
    firstEvent: (id) => `最初のイベント：${id}`,
    affected: (effect) => `このイベントには、処理の${effects[effect]}の警告があります`,
    mayBeAffected: (effect) => `このイベントの処理は、${effects[effect]}している可能性があります`,
    marked: "対応済みになりました：",
    upTo: (at) => `${at} まで`,
    mark: {
      open: "対応済みにする…",
      title: "この問題を対応済みにする",
      submit: "対応済みにする",
      placeholder: "修正をデプロイし、欠けた行を書き込んだ",
      body: (at) =>
        `${at} までの警告を閉じます。データは修復されず、イベント一覧へのリンクも消えるため、先に修復してください。これより後の警告があれば再び表示され、アラートも届きます。`,
      done: "対応済みにしました。",
      stillOpen: "新しい警告があるため、この問題は残ります。",
    },
  },
};
