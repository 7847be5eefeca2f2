// Finds a declared resource in the stage's state, as Pulumi will: by its URN, or by an alias. A
// resource that waits for the preflight has no URN yet, so it is computed here.
import { type DeployedResource, readDeployed } from "./state.ts";
import { findParent, readAliases } from "./tree.ts";

/** The part of a URN that can differ within a stage. */
interface Identity {
  /** The types of its parents, and last its own. */
  readonly types: readonly string[];
  readonly name: string;
}

const givenAliases = new WeakMap<object, NonNullable<$util.ResourceOptions["aliases"]>>();

/** Call this for a resource below the component. Pulumi's own list waits for the parent's URN. */
export function noteAliases(resource: object, { aliases = [] }: $util.ResourceOptions): void {
  givenAliases.set(resource, aliases);
}

export function findDeployed(resource: $util.Resource): $util.Output<DeployedResource | undefined> {
  return listIdentities(resource).apply((identities) =>
    identities
      .map(({ types, name }) => `::${types.join("$")}::${name}`)
      .map((end) => readDeployed()?.find(({ urn, isExternal }) => !isExternal && urn.endsWith(end)))
      .find(Boolean),
  );
}

const placeUnder = (parent: Identity | undefined, type: string, name: string): Identity => ({
  types: [...(parent?.types ?? []), type],
  name,
});

function parseUrn(urn: string): Identity {
  const [, , types = "", ...name] = urn.split("::");
  return { types: types.split("$"), name: name.join("::") };
}

/** @returns the current identity first, and then the former ones */
function listIdentities(resource: $util.Resource | undefined): $util.Output<Identity[]> {
  if (resource === undefined || $util.resourceType(resource) === "pulumi:pulumi:Stack") {
    return $output<Identity[]>([]);
  }
  const [type, name] = [$util.resourceType(resource), $util.resourceName(resource)];
  const parents = listIdentities(findParent(resource));
  const aliases = (givenAliases.get(resource) ?? readAliases(resource)).map((given) =>
    $output(given).apply((alias): $util.Output<Identity> => {
      if (typeof alias === "string") return $output(parseUrn(alias));
      const formerParents = "parent" in alias ? listIdentitiesOfParent(alias.parent) : parents;
      return formerParents.apply(([parent]) =>
        placeUnder(parent, alias.type ?? type, alias.name ?? name),
      );
    }),
  );
  return $output({ parents, aliases }).apply(({ parents: [parent, ...formerParents], aliases }) => {
    const own = [placeUnder(parent, type, name), ...aliases];
    const inherited = formerParents.flatMap((former) =>
      own.map((identity) => inherit(identity, parent?.name ?? "", former)),
    );
    return [...own, ...inherited];
  });
}

function listIdentitiesOfParent(
  parent: $util.Resource | string | undefined,
): $util.Output<Identity[]> {
  if (typeof parent !== "string") return listIdentities(parent);
  return $output(parent.includes("::pulumi:pulumi:Stack::") ? [] : [parseUrn(parent)]);
}

/** A child whose name begins with its parent's name is renamed with that parent. */
const inherit = ({ types, name }: Identity, parentName: string, former: Identity): Identity =>
  placeUnder(
    former,
    types.at(-1) ?? "",
    name.startsWith(parentName) ? former.name + name.slice(parentName.length) : name,
  );
