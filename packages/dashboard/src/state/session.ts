import type { Me, Overview, Role } from "@todoke/operations/contract";
import { createEffect, createMemo, createRoot, createSignal, onSettled } from "solid-js";
import { clearCache } from "../api/cache.ts";
import { api, type SignedOut, sendRequest, signedOut, withAbortSignal } from "../api/client.ts";
import { createPolled, POLL_SECONDS } from "../api/live.ts";
import { onSignOutInOtherTab, removeTokenFromAllTabs } from "../api/token.ts";
import { t } from "../text/text.ts";

/** The pause between two polls of the overview while only badges and banners show it. */
const BADGE_SECONDS = 30;
const [followers, setFollowers] = createSignal(0);

/**
 * Why the user must sign in. After a sign-in it stays set until `GET /me` has answered, because the
 * open page may belong to another user.
 */
const [signInReason, setSignInReason] = createRoot(() =>
  createSignal<SignedOut | undefined>((previous) => signedOut() ?? previous),
);
/** The page must show nothing any more, and load again. That drops all that it has in memory. */
const [hasSessionEnded, setSessionEnded] = createSignal(false);

export { hasSessionEnded, signInReason };

const endSession = (): void => void setSessionEnded(true);

export function signOut(): void {
  removeTokenFromAllTabs();
  endSession();
}

onSignOutInOtherTab(endSession);
// The browser can restore a whole earlier page, from before a sign-out or an erasure.
addEventListener("pageshow", ({ persisted }) => persisted && endSession());

async function fetchUser(signal: AbortSignal): Promise<Me> {
  const user = await sendRequest(api.me.$get({}, withAbortSignal(signal)));
  const { name, role } = me.data ?? user;
  if (name !== user.name || role !== user.role) endSession();
  setSignInReason(signedOut());
  return user;
}

// Every page needs the user and the overview. They are requested on load, in parallel with the
// page's own requests.

export const { me, overview } = createRoot(() => ({
  /**
   * The user and the stage. Without this request, a page whose updates are paused would not notice
   * that its token has expired. It reads nothing from AWS.
   */
  me: createPolled("me", fetchUser, 60, { isHeartbeat: true }),
  /** For the overview, the badges and the banners. */
  overview: createPolled(
    "overview",
    (signal) =>
      sendRequest(api.overview.$get({ query: { counts: "cached" } }, withAbortSignal(signal))),
    () => (followers() > 0 ? POLL_SECONDS : BADGE_SECONDS),
  ),
}));

// Gate removes the pages when the API refuses the token, and this removes what outlives them. It
// runs again if a slow response brings the overview back. Toasts stay: they have no payload, and one
// can say that the result of an action is not known.
createRoot(() =>
  createEffect(
    () => (signedOut() ? { at: overview.at } : undefined),
    (refused) => {
      if (!refused) return;
      clearCache();
      overview.forget();
    },
  ),
);

/** The overview for counts, which are unknown while its request fails. */
export const readCurrentOverview = (): Overview | undefined =>
  overview.error ? undefined : overview.data;

/** After an erasure. The overview can hold the erased value too, in the text of an error. */
export function forgetResponses(): void {
  clearCache();
  overview.forget();
  void overview.ask();
}

/**
 * Called by a page that shows the overview's figures. While that page is open, the overview is
 * polled as often as a list.
 */
export function followOverview(): void {
  onSettled(() => {
    setFollowers((count) => count + 1);
    return () => setFollowers((count) => count - 1);
  });
}

/**
 * For a tab of Events. The tabs' counts come from the overview, which is polled less often than the
 * list. So the overview is requested again when the list's total changes.
 */
export function recountTabs(total: () => number | undefined): void {
  createEffect(createMemo(total), (count) => {
    if (count !== undefined) void overview.ask();
  });
}

const ROLE_ORDER: readonly Role[] = ["viewer", "operator", "admin"];

/** Whether the user has at least this role. The API enforces it. */
export const hasRole = (role: Role): boolean =>
  me.data !== undefined && ROLE_ORDER.indexOf(me.data.role) >= ROLE_ORDER.indexOf(role);

/** @returns why the user cannot do what needs this role; undefined if they can */
export function explainMissingAccess(role: Role): string | undefined {
  if (me.data === undefined) return t().common.loading;
  if (me.data.read_only) return t().common.readOnly;
  if (hasRole(role)) return undefined;
  return t().common.needsRole(t().common.roles[role], t().common.roles[me.data.role]);
}
