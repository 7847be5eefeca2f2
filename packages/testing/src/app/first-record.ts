/** As an app reads `Records[0]`: the type hides that an empty batch has none, so the next read throws. */
export const firstRecord = <One>({ Records }: { readonly Records: readonly One[] }): One =>
  Records[0] as One;
