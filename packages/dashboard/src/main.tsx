import { Route, Router } from "@solidjs/router";
import { createEffect, on } from "solid-js";
import { render } from "solid-js/web";
import { Empty } from "./components/loaded.tsx";
import { Frame } from "./layout/frame.tsx";
import { Gate } from "./layout/gate.tsx";
import { PageHead } from "./layout/page-head.tsx";
import { ActivityPage } from "./pages/activity/activity.tsx";
import { JobPage } from "./pages/activity/jobs.tsx";
import { DeadLetterPage } from "./pages/dead-letters/dead-letter.tsx";
import { DeadLettersTab } from "./pages/dead-letters/dead-letters.tsx";
import { SubscribersPage } from "./pages/dead-letters/subscribers.tsx";
import { ErasePage } from "./pages/erase/erase.tsx";
import { EventPage } from "./pages/events/event.tsx";
import { RecordedTab } from "./pages/events/events.tsx";
import { SearchPage } from "./pages/events/search.tsx";
import { EventsPage } from "./pages/events/tabs.tsx";
import { OverviewPage } from "./pages/health/overview.tsx";
import { SweeperPage } from "./pages/health/sweeper.tsx";
import { SystemPage } from "./pages/health/system.tsx";
import { RetryingTab } from "./pages/retrying/retrying.tsx";
import { SandboxPage } from "./pages/sandbox/sandbox.tsx";
import { TypesPage } from "./pages/types/types.tsx";
import { settings } from "./settings/settings.ts";
import { loadWords, t } from "./text/text.ts";
import "./styles/tokens.css";
import "./styles/base.css";
import "./styles/components.css";
import "./styles/layout.css";
import "./styles/pages.css";
import "./styles/events.css";
import "./styles/dead-letters.css";
import "./styles/send-again.css";
import "./styles/retrying.css";
import "./styles/recovery.css";
import "./styles/timeline.css";
import "./styles/chain.css";
import "./styles/types.css";
import "./styles/subscribers.css";
import "./styles/status.css";
import "./styles/counts.css";
import "./styles/charts.css";
import "./styles/pipeline.css";

// All pages are in one small script, so navigation still works when the network fails.
function App() {
  createEffect(on(() => settings.language, loadWords, { defer: true }));
  return (
    <Gate>
      <Router root={Frame} scrollRestoration>
        <Route path="/" component={OverviewPage} />
        <Route component={EventsPage}>
          <Route path="/events" component={RecordedTab} />
          <Route path="/retrying" component={RetryingTab} />
          <Route path="/dead-letters" component={DeadLettersTab} />
        </Route>
        <Route path="/events/:id" component={EventPage} />
        <Route path="/types" component={TypesPage} />
        <Route path="/search" component={SearchPage} />
        <Route path="/dead-letters/:id" component={DeadLetterPage} />
        <Route path="/subscribers" component={SubscribersPage} />
        <Route path="/sweeper" component={SweeperPage} />
        <Route path="/activity" component={ActivityPage} />
        <Route path="/jobs/:id" component={JobPage} />
        <Route path="/system" component={SystemPage} />
        <Route path="/personal-data" component={ErasePage} />
        <Route path="/sandbox" component={SandboxPage} />
        <Route path="*" component={NotFound} />
      </Router>
    </Gate>
  );
}

function NotFound() {
  return (
    <>
      <PageHead title={t().frame.notFound} />
      <Empty
        kind="noMatch"
        title={t().frame.notFound}
        action={
          <a class="button button-main" href="/">
            {t().frame.places.overview}
          </a>
        }
      />
    </>
  );
}

await loadWords();
const root = document.querySelector("#todoke");
if (root === null) throw new Error("index.html has no #todoke");
render(() => <App />, root);
