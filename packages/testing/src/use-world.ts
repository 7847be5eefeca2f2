import { afterAll, afterEach, beforeAll } from "vitest";

/**
 * Starts a world (the engines and other things that tests run against) for the tests of one file or
 * suite, and resets it after each test.
 */
export function useWorld<World extends { reset?(): unknown; stop(): unknown }>(
  start: () => Promise<World>,
): World {
  let world: World;
  beforeAll(async () => {
    world = await start();
  });
  afterEach(() => world.reset?.());
  afterAll(() => world?.stop());
  // The tests refer to the world before it has started, so they get a proxy.
  return new Proxy({} as World, {
    get: (_, key) => Reflect.get(world, key),
    set: (_, key, value) => Reflect.set(world, key, value),
  });
}
