// Sends a manual action. It ends in one of three results: done, refused with its cause, or not known.
//
// Without an answer, the page cannot tell a request that was lost from a response that was lost. So
// each request has an idempotency key. The page asks the API whether it has accepted that key, and a
// retry sends the same request with the same key.
import { createSignal, onCleanup } from "solid-js";
import { api, Refused, sendRequest } from "../api/client.ts";
import { boostPolling } from "../api/live.ts";
import { describeError } from "../text/errors.ts";
import { t } from "../text/text.ts";
import { clearDrafts } from "./drafts.ts";
import { dismissToast, showToast, type Toast } from "./toasts.ts";

/** The header that makes a request safe to retry. */
export interface IdempotencyHeader {
  readonly header: { readonly "idempotency-key": string };
}

export interface Action {
  /** Names the action in a toast, if the user has left it before its result was known. */
  readonly title: string;
  /** @returns the toast that says what was done; undefined if the page shows that itself */
  send(idempotency: IdempotencyHeader): Promise<Toast | undefined>;
  /** The API works on a job for up to 20 seconds before it answers. The page does not wait for that. */
  readonly startsJob?: boolean | undefined;
  /** For an action of several requests: what the earlier ones have done. Undefined if nothing. */
  readonly describeProgress?: (() => string | undefined) | undefined;
  readonly onDone?: (() => void) | undefined;
  readonly onRefused?: ((error: unknown) => void) | undefined;
}

/** Thrown by `send` if a successful response says that nothing was done. Its message says why. */
export class NotDone extends Error {}

export interface Failure {
  /** `unfinished` is a refusal after a part of the action was done. */
  readonly result: "refused" | "unfinished" | "unknown";
  readonly error: unknown;
}

interface Request {
  readonly action: Action;
  readonly key: string;
  /** An attempt has got no clear answer, so it may have been applied. */
  isInDoubt: boolean;
  isDone: boolean;
  /** Counts the attempts, so that the lookups of an earlier one end. */
  attempts: number;
  /** The toast that says that the result is not known. */
  warning?: Toast;
}

const LOOKUP_MILLISECONDS = 1_500;
/** For a minute, which is twice as long as the API works on a request. */
const MAX_LOOKUPS = 40;

/** After an error of the server, and after a response that was too large, it may have been applied. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof NotDone ||
  (error instanceof Refused &&
    error.problem.status < 500 &&
    error.problem.code !== "answer_too_large");

/** @returns undefined if the API does not say */
const fetchIsAccepted = ({ key }: Request): Promise<boolean | undefined> =>
  sendRequest(api.activity.requests[":key"].$get({ param: { key } })).then(
    ({ accepted }) => accepted,
    () => undefined,
  );

/** `crypto.randomUUID` would need HTTPS or localhost. */
const createKey = (): string => crypto.getRandomValues(new BigUint64Array(2)).join("-");

export type ActionSender = ReturnType<typeof createActionSender>;

/**
 * Sends one action at a time for the calling component. A result that arrives after the component
 * is gone becomes a toast.
 */
export function createActionSender() {
  const [isBusy, setBusy] = createSignal(false);
  const [failure, setFailure] = createSignal<Failure>();
  let latest: Request | undefined;
  let isMounted = true;
  /** As `failure`, for the cleanup, which must not depend on when a signal's write is visible. */
  let unknown: { readonly request: Request; readonly failure: Failure } | undefined;
  const isShown = (request: Request) => isMounted && request === latest;
  function leaveUnknown(): void {
    if (unknown) showFailureToast(unknown.request, unknown.failure);
    unknown = undefined;
  }
  onCleanup(() => {
    isMounted = false;
    // Solid allows no write while it disposes of a component.
    queueMicrotask(leaveUnknown);
  });

  function finish(request: Request, toast: Toast | undefined): void {
    if (request.warning) dismissToast(request.warning);
    if (toast) showToast(toast);
    boostPolling();
    if (request.isDone) return;
    request.isDone = true;
    if (!isMounted) clearDrafts();
    if (!isShown(request)) return;
    unknown = undefined;
    setFailure(undefined);
    setBusy(false);
    request.action.onDone?.();
  }

  function fail(request: Request, result: Failure["result"], error: unknown): void {
    if (!isShown(request)) return void showFailureToast(request, { result, error });
    unknown = result === "unknown" ? { request, failure: { result, error } } : undefined;
    setFailure({ result, error });
    setBusy(false);
    if (result !== "unknown") request.action.onRefused?.(error);
  }

  /** Asks until the API has accepted the request, or another answer has ended this attempt. */
  async function awaitAcceptance(request: Request, toast: () => Toast): Promise<void> {
    const attempt = request.attempts;
    const isOpen = () => !request.isDone && request.attempts === attempt;
    for (let count = 0; count < MAX_LOOKUPS; count++) {
      await new Promise((resolve) => setTimeout(resolve, LOOKUP_MILLISECONDS));
      if (!isOpen()) return;
      if ((await fetchIsAccepted(request)) && isOpen()) return finish(request, toast());
    }
  }

  async function attempt(request: Request): Promise<void> {
    const { action, key } = request;
    latest = request;
    unknown = undefined;
    request.attempts += 1;
    setBusy(true);
    if (action.startsJob) void awaitAcceptance(request, announceJob);
    try {
      const toast = await action.send({ header: { "idempotency-key": key } });
      const isAnnounced = request.isDone && toast?.text === announceJob().text;
      return finish(request, isAnnounced ? undefined : toast);
    } catch (error) {
      // A job goes on without its response.
      if (request.isDone) return;
      request.attempts += 1;
      const isRepeated = error instanceof Refused && error.problem.code === "repeated";
      // The refusal of a retry, such as one for an expired token, says nothing about the first attempt.
      const isAccepted =
        isRepeated || (request.isInDoubt && isRefusal(error) && (await fetchIsAccepted(request)));
      if (isAccepted) return finish(request, announceAcceptance(error));
      const isRefused = isRefusal(error) && isAccepted === false;
      request.isInDoubt ||= !isRefused;
      const refused = action.describeProgress?.() ? "unfinished" : "refused";
      fail(request, isRefused ? refused : "unknown", error);
      // Also after a refusal, because an earlier attempt may still be on its way.
      if (request.isInDoubt) void awaitAcceptance(request, () => announceAcceptance(error));
    }
  }

  return {
    isBusy,
    /** Why the last attempt is not done. It stays during a retry. */
    failure,
    isUnknown: () => failure()?.result === "unknown",
    send(action: Action): Promise<void> {
      // If a retry was refused, the first attempt may still arrive. With its key, only one is applied.
      const doubted = !unknown && latest?.isInDoubt && !latest.isDone ? latest : undefined;
      if (doubted) doubted.attempts += 1;
      leaveUnknown();
      setFailure(undefined);
      const key = doubted?.key ?? createKey();
      return attempt({ action, key, isInDoubt: !!doubted, isDone: false, attempts: 0 });
    },
    /** Sends the request whose result is not known again. The API applies it at most once. */
    async retry(): Promise<void> {
      if (unknown) await attempt(unknown.request);
    },
  };
}

export const announceJob = (): Toast => ({ tone: "good", text: t().actions.jobStarted });

/** For a request that the API has accepted, and whose own result is missing because of this error. */
function announceAcceptance(error: unknown): Toast {
  if (!(error instanceof Refused) || isRefusal(error)) {
    return { tone: "warn", text: t().actions.accepted };
  }
  const cause = `${describeError(error)} ${t().problems.requestId} ${error.problem.request_id}`;
  return { tone: "bad", text: t().actions.acceptedAndFailed(cause) };
}

function showFailureToast(request: Request, { result, error }: Failure): void {
  const cause = error instanceof NotDone ? error.message : describeError(error);
  const { title, describeProgress } = request.action;
  const text = [t().actions.left[result](title, cause), describeProgress?.()];
  request.warning = { tone: "bad", text: text.filter(Boolean).join(" ") };
  showToast(request.warning);
}
