import { type FSWatcher, statSync, watch } from "node:fs";
import { dirname, join } from "node:path";

/** Changes within this time count as one: an editor saves a file in several steps. */
const QUIET_MILLISECONDS = 100;

/**
 * Calls `onChange` when one of the files changes, or a file in one of the folders. One call at a time.
 *
 * @param listFiles called again after each change, which may have added an import
 */
export function watchFiles(
  listFiles: () => ReadonlySet<string>,
  onChange: () => Promise<void>,
): { stop(): Promise<void> } {
  let watchers: FSWatcher[] = [];
  let timer: NodeJS.Timeout | undefined;
  let handling = Promise.resolve();
  let isStopped = false;
  const handle = () => {
    handling = handling.then(onChange).then(renew);
  };
  const renew = () => {
    for (const watcher of watchers) watcher.close();
    if (isStopped) return;
    const files = listFiles();
    // Watches folders, because many editors save by replacing the file.
    const isFolder = (path: string) => statSync(path, { throwIfNoEntry: false })?.isDirectory();
    const folders = [...new Set([...files].flatMap((file) => [file, dirname(file)]))].filter(
      isFolder,
    );
    watchers = folders.map((folder) =>
      watch(folder, (_, name) => {
        if (name === null || !(files.has(folder) || files.has(join(folder, name)))) return;
        clearTimeout(timer);
        timer = setTimeout(handle, QUIET_MILLISECONDS);
      }),
    );
  };
  renew();
  return {
    async stop() {
      isStopped = true;
      clearTimeout(timer);
      renew();
      await handling;
    },
  };
}
