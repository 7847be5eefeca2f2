// The former URNs of a resource, as Pulumi's engine computes them.
// https://github.com/pulumi/pulumi/blob/master/pkg/resource/deploy/step_generator.go

interface Alias {
  readonly urn: string;
  readonly spec?: { name: string; type: string; parenturn: string; noparent: boolean };
}

interface Request {
  getName(): string;
  getType(): string;
  getParent(): string;
  getAliasesList(): { toObject(): Alias }[];
}

const nameOf = (urn: string): string => urn.split("::")[3] ?? "";

/** @param formerParent the URN that its parent had, if an alias has found that */
export function aliasesOf(request: Request, urn: string, formerParent?: string): string[] {
  const [stack, project] = urn.split("::");
  function urnOf(parent: string, type: string, name: string): string {
    const [, , within = ""] = parent.split("::");
    const path = /^(pulumi:pulumi:Stack)?$/.test(within) ? type : `${within}$${type}`;
    return [stack, project, path, name].join("::");
  }
  const own = request.getAliasesList().map((message) => {
    const { urn, spec } = message.toObject();
    if (spec === undefined) return urn;
    const parent = spec.noparent ? "" : spec.parenturn || request.getParent();
    return urnOf(parent, spec.type || request.getType(), spec.name || request.getName());
  });
  if (formerParent === undefined) return own;
  const parentName = nameOf(request.getParent());
  const inherited = [urn, ...own].map((one) => {
    const type = one.split("::")[2]?.split("$").at(-1) ?? "";
    const name = nameOf(one);
    const isPrefixed = name.startsWith(parentName);
    return urnOf(
      formerParent,
      type,
      isPrefixed ? nameOf(formerParent) + name.slice(parentName.length) : name,
    );
  });
  return [...own, ...inherited];
}
