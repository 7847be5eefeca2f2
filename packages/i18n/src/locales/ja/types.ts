import type * as english from "../en/types.ts";

export const words: typeof english.words = {
  types: {
    range: "期間",
    ranges: { hour: "1 時間", day: "24 時間", week: "7 日間" },
    order: "並び順",
    orders: { name: "名前", failures: "失敗が多い順", silence: "記録が古い順" },
    columns: { event_type: "種別", last_recorded_at: "最終記録", ignored: "無視" },
    notStored: "無視（保存なし）",
    byWildcard: (count) => `うちワイルドカード ${count}`,
    overLimit: (count) =>
      `無視された種別が多すぎるため、${count} 件を「種別不明」に集計しています。送信元でイベントを絞り込んでください。`,
    silent: "期間内の記録なし",
    rough: "およそ",
    untyped: "種別不明",
    unknown: "未登録",
    allUnknown: "未登録の種別",
    otherUnknown: "その他の未登録の種別",
    filter: "種別の区分",
    nothing: "イベント種別はまだありません",
    since: (from) => `${from} 以降の件数と、未解決のすべての失敗`,
    estimates: "この期間のクラッシュやアップグレードなどにより、件数は概算です。",
    gaps: {
      range: "この期間はカウンターが多すぎるため、直近の部分だけを集計しています。",
      last_recorded:
        "スイーパーが過去のカウンターをまだ読み終えていません。記録が途絶えた種別が表示されなかったり、最終記録が実際より古く表示されたりすることがあります。",
      retrying:
        "再試行中のイベントは、この件数より多い可能性があります。理由は「イベント」の「再試行中」タブに表示されます。",
      types: "種別が多いため、失敗とイベントが多いものだけを表示しています。",
    },
  },
};
