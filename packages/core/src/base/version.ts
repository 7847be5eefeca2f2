/** Set by the bundler. `packages/local/src/build-version.ts` computes it from the sources. */
declare const TODOKE_VERSION: string | undefined;

/** The version of this build, such as `0.4.0-b1a2b3c4d`. Tests run the sources without a build. */
export const version: string = typeof TODOKE_VERSION === "string" ? TODOKE_VERSION : "development";
