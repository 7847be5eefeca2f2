import { createSignal, onCleanup, onMount } from "solid-js";

/** Each step costs read units. A forgotten tab must not read millions of rows. */
export const STEPS_WITHOUT_ASKING = 100;

/**
 * Follows `next_cursor` until the last answer, while the calling component exists. It pauses after
 * an error or 100 steps, and `resume` continues from there.
 */
export function createSteps<Answer extends { readonly next_cursor?: string | undefined }>(
  step: (cursor: string | undefined, signal: AbortSignal) => Promise<Answer>,
) {
  const [answers, setAnswers] = createSignal<readonly Answer[]>([]);
  const [state, setState] = createSignal<"running" | "paused" | "done">("running");
  const [error, setError] = createSignal<unknown>();
  const controller = new AbortController();
  onCleanup(() => controller.abort());

  async function run(): Promise<void> {
    setState("running");
    setError(undefined);
    try {
      for (let count = 0; count < STEPS_WITHOUT_ASKING; count++) {
        const answer = await step(answers().at(-1)?.next_cursor, controller.signal);
        setAnswers((before) => [...before, answer]);
        if (answer.next_cursor === undefined) return void setState("done");
      }
    } catch (thrown) {
      setError(thrown);
    }
    setState("paused");
  }
  onMount(run);
  return { answers, state, error, resume: () => void (state() === "paused" && run()) };
}
