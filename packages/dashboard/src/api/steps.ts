import { createSignal, onCleanup, onSettled } from "solid-js";

/** Each step costs read units. A forgotten tab must not read millions of rows. */
export const STEPS_WITHOUT_ASKING = 100;

/**
 * Runs a read that needs several requests, such as a search. It follows `next_cursor` until the
 * last response, while the calling component exists. It pauses after an error or 100 steps, and
 * `resume` continues from there.
 */
export function createSteps<StepResponse extends { readonly next_cursor?: string | undefined }>(
  fetchStep: (cursor: string | undefined, signal: AbortSignal) => Promise<StepResponse>,
) {
  const [answers, setAnswers] = createSignal<readonly StepResponse[]>([]);
  const [state, setState] = createSignal<"running" | "paused" | "done">("running");
  const [error, setError] = createSignal<unknown>();
  const controller = new AbortController();
  onCleanup(() => controller.abort());
  let cursor: string | undefined;

  async function run(): Promise<void> {
    setState("running");
    setError(undefined);
    try {
      for (let count = 0; count < STEPS_WITHOUT_ASKING; count++) {
        const response = await fetchStep(cursor, controller.signal);
        setAnswers((before) => [...before, response]);
        cursor = response.next_cursor;
        if (cursor === undefined) return void setState("done");
      }
    } catch (thrown) {
      setError(thrown);
    }
    setState("paused");
  }
  onSettled(() => void run());
  return { answers, state, error, resume: () => void (state() === "paused" && run()) };
}
