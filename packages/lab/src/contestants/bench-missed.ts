// The entry that `bench/missed/model.ts` bundles, to run the model in a process of its own.

export { playMissedCheck as handler } from "../bench/missed/play.ts";
