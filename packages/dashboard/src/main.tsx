import { createRouter } from "@solidjs/router";
import { render } from "@solidjs/web";
import { createEffect, Errored } from "solid-js";
import { Empty } from "./components/loaded.tsx";
import { Crashed, Frame } from "./layout/frame.tsx";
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
const Router = createRouter({
  scrollRestoration: true,
  routes: [
    { path: "/", component: OverviewPage },
    {
      component: EventsPage,
      children: [
        { path: "/events", component: RecordedTab },
        { path: "/retrying", component: RetryingTab },
        { path: "/dead-letters", component: DeadLettersTab },
      ],
    },
    { path: "/events/:id", component: EventPage },
    { path: "/types", component: TypesPage },
    { path: "/search", component: SearchPage },
    { path: "/dead-letters/:id", component: DeadLetterPage },
    { path: "/subscribers", component: SubscribersPage },
    { path: "/sweeper", component: SweeperPage },
    { path: "/activity", component: ActivityPage },
    { path: "/jobs/:id", component: JobPage },
    { path: "/system", component: SystemPage },
    { path: "/personal-data", component: ErasePage },
    { path: "/sandbox", component: SandboxPage },
    { path: "*", component: NotFound },
  ],
});

function App() {
  createEffect(
    () => settings.language,
    (language) => void loadWords(language),
    { defer: true },
  );
  return (
    // After an error that no boundary catches, Solid stops all updates. Old figures would look live.
    <Errored
      fallback={(error) => (
        <main class="standalone">
          <Crashed error={error()} />
        </main>
      )}
    >
      <Gate>
        <Router>{(route) => <Frame>{route.children}</Frame>}</Router>
      </Gate>
    </Errored>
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

await loadWords(settings.language);
const root = document.querySelector("#todoke");
if (root === null) throw new Error("index.html has no #todoke");
render(() => <App />, root);
