// Detects Lambda functions whose names collide.
//
// SST builds a function in a folder that has only its name, and finds its route and its code under
// `sst dev` by that name too. It refuses equal names only for components without a parent. Todoke
// cannot rename its own function, because that would rename deployed resources. So Todoke refuses
// the collision with an error.
import { existsSync } from "node:fs";
import { join } from "node:path";

/** The functions of `new Todoke(name)`, without its subscribers. */
export const listFunctionNames = (name: string, hasDashboard: boolean): string[] => [
  `${name}Consumer`,
  `${name}SweeperHandler`,
  ...(hasDashboard ? [`${name}Api`] : []),
];

/**
 * A key that is equal for two function names that share a build folder. macOS and Windows usually
 * ignore the case.
 *
 * @param root the folder of `sst.config.ts`
 */
export const toBuildFolderKey = (name: string, root: string): string =>
  existsSync(join(root, "SST.CONFIG.TS")) ? name.toLowerCase() : name;

const KEEP_NAMES =
  "Keep the names of Todoke's components and subscribers: a new name gets a new queue and inbox.";

export const formatSharedNameFault = (name: string): string =>
  `Your app has a function named ${name}, and Todoke creates one with that name too. SST builds both in one folder, so one would get the other's code. Rename your own function. ${KEEP_NAMES}`;

export const formatSharedRouteFault = (name: string): string =>
  `Your site ${name} has the name of the dashboard's function. The router finds both by that name, so one would get the other's requests. Rename your site. ${KEEP_NAMES}`;

export const formatRepeatedNameFault = (name: string): string =>
  `Todoke would have two functions named ${name}. Names must be unique in the whole app. Choose another name for the subscriber or component that you have just added.`;
