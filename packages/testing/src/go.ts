/**
 * Variables for SST, esbuild and tsc, which are Go programs. Tests keep all cores busy, so more
 * threads would only add work. Most of these processes end before they must collect garbage.
 */
export const goSettings = { GOMAXPROCS: "1", GOGC: "off", GOMEMLIMIT: "1500MiB" };
