// What only an alert says. These texts are apart from the others, so that the page does not load them.

const en = {
  actOn: (cause: string) => `Action needed. ${cause}.`,
  over: "This problem is over: ",
  silent: "No longer shown, and not marked as fixed: ",
  unconfirmed: "Sent again, not confirmed: ",
  noReceipts: "Todoke has found no receipt for some of them. Check that the subscriber got them.",
  began: (at: string) => `Began at ${at}`,
  zone: (zone: string) => `Times in ${zone}`,
};

const ja: typeof en = {
  actOn: (cause) => `対応が必要です。${cause}。`,
  over: "次の問題は解消しました：",
  silent: "対応済みにならないまま、表示期限を過ぎました：",
  unconfirmed: "再送済み（処理は未確認）：",
  noReceipts:
    "処理済みの記録を確認できない通知があります。サブスクライバーに届いたか確認してください。",
  began: (at) => `発生：${at}`,
  zone: (zone) => `時刻は ${zone}`,
};

export const alertWords = { en, ja };
