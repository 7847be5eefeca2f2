// Todoke passes its links as variables. Those that Lambda would refuse go into the file that SST puts
// beside the code. `Resource` reads both. The others stay, because an app may read a variable itself.
// https://docs.aws.amazon.com/lambda/latest/dg/configuration-envvars.html
import { LINK_PREFIX, linkVariables, type Variables } from "@todoke/functions/variables";
import { knownOrEmpty } from "./tree.ts";

/** Leaves room for the variables of `sst dev`, and for those that a link or a transform adds later. */
const ROOMY_BYTES = 3_500;
/** Lambda's 4,096, less `SST_KEY` and `SST_KEY_FILE`. */
const MAX_BYTES = $dev ? ROOMY_BYTES : 4_009;

type Environment = sst.aws.FunctionArgs["environment"];

/**
 * @param required Todoke's links and settings
 * @param optional they are left out if there is no room
 * @param ofApp they are only counted
 */
export function placeVariables(required: Environment, optional: Environment, ofApp: Environment) {
  const placed = $output({ required, optional, ofApp }).apply((all) => {
    const others = {
      ...all.ofApp,
      ...linkVariables({ App: { name: $app.name, stage: $app.stage } }),
    };
    const bytesWith = (own: object) => Buffer.byteLength(JSON.stringify({ ...own, ...others }));
    const isFull = bytesWith({ ...all.required }) > MAX_BYTES;
    const moves = ([name]: [string, string]) =>
      name.startsWith(LINK_PREFIX) && !(name in others) && (isFull || /\W/.test(name));
    const entries = Object.entries<string>({ ...all.required });
    const kept: Variables = Object.fromEntries(entries.filter((one) => !moves(one)));
    const complete = { ...all.optional, ...kept };
    return {
      environment: bytesWith(complete) <= ROOMY_BYTES ? complete : kept,
      link: entries.filter(moves).map(toLink),
    };
  });
  return {
    environment: placed.apply(({ environment }) => environment),
    // SST plans no function whose links are unknown, so `sst diff` would show it as removed.
    // A secret among the app's variables must not hide the role's policy there either.
    link: knownOrEmpty($util.unsecret(placed.apply(({ link }) => link))),
  };
}

/** It grants no permission. SST takes the type and the name from the end of the URN. */
function toLink([variable, json]: [string, string]): object {
  const { type = "sst.sst.Linkable", ...properties } = JSON.parse(json);
  return {
    urn: `${type}::${variable.slice(LINK_PREFIX.length)}`,
    getSSTLink: () => ({ properties }),
  };
}
