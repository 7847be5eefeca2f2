/** Blocks the whole process for a millisecond. Synchronous code cannot wait for a timer. */
export function waitOneMillisecond(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
}
