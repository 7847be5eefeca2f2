/** As an app reads `Records[0]`: the type hides that an empty batch has none, so the next read throws. */
export const firstRecord = <Entry>({ Records }: { readonly Records: readonly Entry[] }): Entry =>
  Records[0] as Entry;
