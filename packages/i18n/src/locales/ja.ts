import type { words as english } from "./en.ts";
import * as chain from "./ja/chain.ts";
import * as common from "./ja/common.ts";
import * as deadLetters from "./ja/dead-letters.ts";
import * as erase from "./ja/erase.ts";
import * as events from "./ja/events.ts";
import * as lostWork from "./ja/lost-work.ts";
import * as missed from "./ja/missed.ts";
import * as pipeline from "./ja/pipeline.ts";
import * as retrying from "./ja/retrying.ts";
import * as runAgain from "./ja/run-again.ts";
import * as sandbox from "./ja/sandbox.ts";
import * as sendAgain from "./ja/send-again.ts";
import * as status from "./ja/status.ts";
import * as sweeper from "./ja/sweeper.ts";
import * as system from "./ja/system.ts";
import * as types from "./ja/types.ts";

const actions = {
  ...events.actions,
  ...deadLetters.actions,
  ...sendAgain.actions,
  ...runAgain.actions,
  ...erase.actions,
  ...lostWork.actions,
  ...system.actions,
  ...sweeper.actions,
};
const labels: Readonly<Record<string, string>> = actions;

export const words: typeof english = {
  ...common.words,
  ...status.words,
  ...system.words,
  ...pipeline.words,
  ...events.words,
  ...chain.words,
  ...retrying.words,
  ...deadLetters.words,
  ...missed.words,
  ...lostWork.words,
  ...sendAgain.words,
  ...runAgain.words,
  ...types.words,
  ...erase.words,
  ...sweeper.words,
  ...sandbox.words,
  activity: {
    actions,
    actionOf: (action) => labels[action] ?? action,
    by: (actor) => `実行者：${actor}`,
    because: (reason) => `「${reason}」`,
    publishingFailed: "すべてへの再送を試みましたが、送信に失敗",
    until: (at) => `${at} まで`,
    none: "操作の履歴はまだありません",
    noneBody: "手動の操作は理由とともに記録され、400 日間残ります。",
    whole: "履歴は以上です。400 日間保存されます。",
  },
};
