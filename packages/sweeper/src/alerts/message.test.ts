import { lineFault } from "@todoke/core/base/text";
import { expect, test } from "vitest";
import { buildAlertMessage, createAlertFormat } from "./message.ts";

test("a user's text cannot add a line, or make SNS refuse the alert", () => {
  const settings = { name: "shop" };
  const title = "a\nb\u2028c\uffff\ud800 paused the consumer";
  const known = { state: "ending", severity: "warning", title, href: "/", since: 0 } as const;
  const format = createAlertFormat(settings, () => 0);
  const { heading } = buildAlertMessage(
    { subject: "consumer", kind: "over", known },
    settings,
    format,
  );
  expect(heading).toContain("a b c");
  expect(lineFault(heading)).toBeUndefined();
});
