import { describe, expect, test } from "vitest";
import { words as en } from "../locales/en.ts";
import { words as ja } from "../locales/ja.ts";
import { createFormat } from "./format.ts";
import { type Advised, buildReasonAdvice } from "./reasons.ts";

describe.each([
  ["en", en],
  ["ja", ja],
] as const)("the advice of a card in %s", (language, words) => {
  const format = createFormat({
    t: () => words,
    language: () => language,
    zone: () => "UTC",
    now: () => 0,
  });
  const onCard = (group: Advised) => buildReasonAdvice(group, format, { isBrief: true });

  test("names Postgres only if it alone knows the id", () => {
    const reason = "payload_mismatch";
    expect(onCard({ reason })).not.toContain("Postgres");
    expect(onCard({ reason, sender: "billing" })).not.toContain("Postgres");
    expect(onCard({ reason, sender: "billing", error_case: "only_in_postgres" })).toContain(
      "Postgres",
    );
  });

  test.each(["payload_mismatch", "unknown_type", "schema_failed", "chain_too_long"])(
    "names the subscriber that has sent a follow-up: %s",
    (reason) => expect(onCard({ reason, sender: "billing" })).toContain("`billing`"),
  );

  test("does not blame a producer for a second timer, on a card or on its page", () => {
    const group = { reason: "payload_mismatch", error_case: "other_timer" } as const;
    for (const advice of [onCard(group), buildReasonAdvice(group, format)]) {
      expect(advice).toContain(format.t().deadLetters.correct);
      expect(advice).not.toMatch(/producer|送信元|different data|異なる内容|identity/);
    }
  });

  test("does not blame the database for a commit that is too old", () => {
    const reason = "commit_unknown";
    expect(onCard({ reason })).toContain("`database`");
    expect(onCard({ reason, error_case: "commit_too_old" })).not.toContain("`database`");
  });

  test.each([
    ["unknown_type", "overrideType"],
    ["payload_mismatch", "identity"],
    ["not_json", "gzip"],
  ])("leaves the rare causes of %s to the dead letter's page", (reason, rare) => {
    expect(onCard({ reason })).not.toContain(rare);
    expect(buildReasonAdvice({ reason }, format)).toContain(rare);
  });
});
