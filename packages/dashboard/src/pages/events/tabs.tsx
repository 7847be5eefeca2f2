import { useLocation } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import { PageHead } from "../../layout/page-head.tsx";
import { parseListFilter } from "../../rows/list-filter.ts";
import { StateCounts } from "../../rows/state-counts.tsx";
import { pollSummary } from "../../rows/summary.ts";
import { formatTabName, type Tab } from "../../rows/tabs.ts";
import { readCurrentOverview } from "../../state/session.ts";
import { t } from "../../text/text.ts";
import { parseEventFilter } from "./filter.ts";

/** Events: one tab for each state. Each tab has an address of its own, and its list is a child route. */
export function EventsPage(props: { children?: JSX.Element }): JSX.Element {
  const route = useLocation();
  const summary = pollSummary(60);
  const tabs = (): readonly [Tab, ...Tab[]] => {
    const { reader, kind } = route.query;
    if (route.pathname.startsWith("/retrying")) {
      if (!reader) return ["retrying", "subscribersRetrying"];
      return [reader === "consumer" ? "retrying" : "subscribersRetrying"];
    }
    if (route.pathname.startsWith("/dead-letters")) {
      return [kind === "undelivered" ? "undelivered" : "letters"];
    }
    return [parseEventFilter(route.search).state ?? "recorded"];
  };
  const name = () => t().frame.places.events;
  return (
    <>
      <PageHead
        title={tabs()[0] === "recorded" ? name() : formatTabName(tabs()[0])}
        heading={name()}
      />
      <StateCounts
        overview={readCurrentOverview()}
        summary={summary()}
        current={tabs()}
        filter={parseListFilter(route.search)}
      />
      {props.children}
    </>
  );
}
