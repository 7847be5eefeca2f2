// Refuses a second function with the name of one of Todoke's, before SST builds it.
import {
  formatRepeatedNameFault,
  formatSharedNameFault,
  toBuildFolderKey,
} from "../args/function-names.ts";
import { VisibleError } from "./checks.ts";
import { listDeclaredResources } from "./tree.ts";

/** The components that SST builds in a folder with their name. */
const BUILT_COMPONENTS = [sst.aws.Function, sst.cloudflare.Worker];

const toBuildFolder = (name: string): string => toBuildFolderKey(name, $cli.paths.root);

/** The folders of Todoke's functions. A value becomes true when that function is created. */
const reserved = new Map<string, boolean>();

/**
 * Reserves the name for one of Todoke's functions. Call this before that function is created, with
 * no `await` in between.
 *
 * @param resource any resource of the app
 * @throws VisibleError if a function has that name. A later function with it throws too
 */
export function reserveName(name: string, resource: $util.Resource): void {
  if (reserved.has(toBuildFolder(name))) throw new VisibleError(formatRepeatedNameFault(name));
  const other = listDeclaredResources(resource).find(
    (declared) =>
      BUILT_COMPONENTS.some((kind) => declared.resource instanceof kind) &&
      toBuildFolder(declared.name) === toBuildFolder(name),
  );
  if (other) throw new VisibleError(formatSharedNameFault(other.name));
  reserved.set(toBuildFolder(name), false);
}

/** SST calls this for each function. The first one with a reserved name is Todoke's own. */
function refuseSecondUse(_args: unknown, _opts: unknown, name: string): void {
  const isCreated = reserved.get(toBuildFolder(name));
  if (isCreated) throw new VisibleError(formatSharedNameFault(name));
  if (isCreated === false) reserved.set(toBuildFolder(name), true);
}

$transform(sst.aws.Function, refuseSecondUse);
$transform(sst.cloudflare.Worker, refuseSecondUse);
