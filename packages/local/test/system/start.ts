import { cachedBundler as bundler } from "@todoke/testing/app/bundles";
import { domain } from "@todoke/tools/domain";
import { run } from "../../src/commands/run.ts";

const page = () => new Promise<string>(() => {});
await run({ command: "npm start", app: async () => domain, page, bundler }, process.argv.slice(2));
