import { overview } from "../state/session.ts";
import { t } from "../text/text.ts";

/** For each text that promises a retry by the sweeper. Undefined unless it is paused. */
export const describePause = (): string | undefined =>
  overview.data?.sweeper.pause && t().sweeper.waitsForResume;
