import { buildVersion } from "@todoke/local/build-version";

// A clone deploys the sources, which have no version built in. This must run before Todoke loads.
Object.assign(globalThis, { TODOKE_VERSION: buildVersion($cli.paths.root) });
