// Refuses a second function with the name of one of Todoke's, before SST builds it.
import { folderOf, repeatedNameFault, sharedNameFault } from "../args/function-names.ts";
import { VisibleError } from "./checks.ts";
import { declaredBeside } from "./tree.ts";

/** The components that SST builds in a folder with their name. */
const BUILT = [sst.aws.Function, sst.cloudflare.Worker];

const folder = (name: string): string => folderOf(name, $cli.paths.root);

/** The folders of Todoke's functions. A value becomes true when that function is created. */
const reserved = new Map<string, boolean>();

/**
 * Call it before Todoke creates that function, with no `await` in between.
 *
 * @param resource any resource of the app
 * @throws VisibleError if a function has that name. A later function with it throws too
 */
export function reserveName(name: string, resource: $util.Resource): void {
  if (reserved.has(folder(name))) throw new VisibleError(repeatedNameFault(name));
  const other = declaredBeside(resource).find(
    (one) =>
      BUILT.some((kind) => one.resource instanceof kind) && folder(one.name) === folder(name),
  );
  if (other) throw new VisibleError(sharedNameFault(other.name));
  reserved.set(folder(name), false);
}

function refuseSecondUse(_args: unknown, _opts: unknown, name: string): void {
  const isCreated = reserved.get(folder(name));
  if (isCreated) throw new VisibleError(sharedNameFault(name));
  if (isCreated === false) reserved.set(folder(name), true);
}

$transform(sst.aws.Function, refuseSecondUse);
$transform(sst.cloudflare.Worker, refuseSecondUse);
