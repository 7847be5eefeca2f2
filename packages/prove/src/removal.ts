// Removes the stage of `npm run prove`, and checks that SST's state has nothing left.
import { asObject } from "@todoke/core/base/object";
import { type Ended, extractJson, type RunProgram, SST } from "./program.ts";
import { say } from "./progress.ts";

export type Removal =
  | { readonly kind: "removed" | "not-found" | "interrupted" }
  | { readonly kind: "failed"; readonly ended: Ended };

/**
 * @param abortSignal ends the removal
 * @param known.hasCreated SST has said that it creates a resource
 */
export async function removeStage(
  runProgram: RunProgram,
  stage: string,
  abortSignal: AbortSignal,
  known: { readonly hasCreated: boolean },
): Promise<Removal> {
  const runSst = (...command: readonly string[]) =>
    runProgram(SST, [...command, "--stage", stage], abortSignal);

  /** Reads SST's state, because its exit status is also 0 after a Ctrl-C, when resources are left. */
  async function isEmpty(): Promise<boolean> {
    if (abortSignal.aborted) return false;
    const { output } = await runSst("state", "export");
    const state = asObject(extractJson(output));
    const { resources = [] } = asObject(state.latest);
    return "stack" in state && Array.isArray(resources) && resources.length === 0;
  }

  for (let attempt = 1; !abortSignal.aborted; attempt += 1) {
    say(attempt === 1 ? "Removing the stage. SST takes a few minutes" : "Trying the removal again");
    // A deploy that was interrupted can leave its lock. No one else uses this stage.
    if (attempt === 2) await runSst("unlock");
    const ended = await runSst("remove");
    // If SST has created something and could not save its state, the stage is not gone.
    if (!known.hasCreated && ended.output.includes("Stage not found")) return { kind: "not-found" };
    if (ended.succeeded && (await isEmpty())) return { kind: "removed" };
    if (attempt === 2 && !abortSignal.aborted) return { kind: "failed", ended };
  }
  return { kind: "interrupted" };
}
