// When the API refuses the token, the page is removed with all its data, and so is an open dialog.
// What the user has typed there is kept here, until they have signed in and opened it again.
// It is only in memory, so the reload after a sign-out or a change of user drops it.
import { onCleanup, untrack } from "solid-js";
import { signedOut } from "../api/client.ts";

const drafts = new Map<string, unknown>();

export const hasDrafts = (): boolean => drafts.size > 0;

/** For an action that was done after all. Its input must not invite the user to repeat it. */
export const clearDrafts = (): void => drafts.clear();

/**
 * Keeps the input of the calling component, if a refused token removes that component.
 *
 * @param name tells this input from the others of its page
 * @param read returns the input, or undefined if there is none. It must leave out every payload.
 * @returns the input that was kept under this name
 */
export function keepDraft<Draft>(name: string, read: () => Draft | undefined): Draft | undefined {
  const key = `${location.pathname} ${name}`;
  // Drafts of one name have the same type.
  const kept = drafts.get(key) as Draft | undefined;
  drafts.delete(key);
  onCleanup(() => {
    const draft = untrack(() => signedOut() && read());
    if (draft !== undefined) drafts.set(key, draft);
  });
  return kept;
}
