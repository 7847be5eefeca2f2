// What earlier pages have shown. Back and Forward restore it until the API has answered again, so
// that the user returns to the same place. A page that is opened in any other way starts empty.

/** The store that was used last is at the end of the map, and those at its start are dropped. */
const stores = new Map<string, unknown>();
const MAX_STORES = 30;

let isRestoring = false;

/** Call this before each navigation. */
export function noteNavigation(kind: "history" | "link"): void {
  isRestoring = kind === "history";
}

/** @returns after Back or Forward, the last store of this name. Otherwise a new one. */
export function restoreOrCreate<Store>(name: string, create: () => Store): Store {
  // Stores that are cached under one name have the same type.
  const restored = isRestoring ? (stores.get(name) as Store | undefined) : undefined;
  const store = restored ?? create();
  stores.delete(name);
  stores.set(name, store);
  for (const old of [...stores.keys()].slice(0, -MAX_STORES)) stores.delete(old);
  return store;
}

export const clearCache = (): void => stores.clear();
