export { play as handler } from "../bench/missed/play.ts";
