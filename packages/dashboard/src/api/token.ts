// Keeps the token of this tab, and ends it in all tabs when the user signs out in one.
//
// The token is in session storage, so that closing the tab signs the user out. The browser copies
// that storage into a tab that is duplicated or opened from this one, and keeps it for a tab that
// it has discarded or that the user reopens. No message reaches such a tab. So each sign-out also
// leaves a new mark in local storage, and a token counts only while the mark is the one that it
// was entered under.

const TOKEN = "todoke.token";
/** The key of the mark in local storage, and of its copy in session storage. */
const SIGN_OUT = "todoke.sign-out";

const otherTabs = new BroadcastChannel(SIGN_OUT);

/** Set only if storage is blocked. Such a token lasts until the page is reloaded. */
let tokenInMemory: string | null = null;

const readLastSignOut = (): string => localStorage.getItem(SIGN_OUT) ?? "";

export function storeToken(token: string): void {
  try {
    sessionStorage.setItem(SIGN_OUT, readLastSignOut());
    sessionStorage.setItem(TOKEN, token);
  } catch {
    tokenInMemory = token;
  }
}

export function readToken(): string | null {
  if (tokenInMemory !== null) return tokenInMemory;
  try {
    if ((sessionStorage.getItem(SIGN_OUT) ?? "") !== readLastSignOut()) removeToken();
    return sessionStorage.getItem(TOKEN);
  } catch {
    return null;
  }
}

function removeToken(): void {
  tokenInMemory = null;
  try {
    sessionStorage.removeItem(TOKEN);
  } catch {
    // Storage is blocked, so it has no token.
  }
}

export function removeTokenFromAllTabs(): void {
  removeToken();
  try {
    // Not a time, which repeats if the clock is set back.
    localStorage.setItem(SIGN_OUT, String(Math.random()));
  } catch {
    // Storage is blocked. Then only running tabs have a token, and the message reaches them.
  }
  otherTabs.postMessage(null);
}

/** Removes the token and calls `listener`. A frozen tab does that as soon as it runs again. */
export function onSignOutInOtherTab(listener: () => void): void {
  otherTabs.addEventListener("message", () => {
    removeToken();
    listener();
  });
}

/** @returns the first character that a header cannot hold, such as a curly quote */
export const findUnsendableCharacter = (token: string): string | undefined =>
  /[^\t -~\u00a0-\u00ff]/u.exec(token)?.[0];
