// Creates a function in three steps: the component's `transform`, the app's `$transform`, and last
// what Todoke needs. The transforms see only the app's own variables, links and permissions. So an
// assignment cannot remove Todoke's, and a default with `??=` applies.

import { asObject } from "@todoke/core/base/object";
import {
  addArgs,
  copyOf,
  isPlain,
  type WhenResolved,
  withTransform,
} from "../args/function-args.ts";
import { provideMissingArgs } from "../args/missing-args.ts";
import { hiddenLinkWarning } from "../args/mistakes.ts";
import { warn } from "./checks.ts";
import { define } from "./functions.ts";
import { afterGlobalTransforms, type Transform } from "./transform.ts";

type Args = sst.aws.FunctionArgs;
type Opts = $util.ComponentResourceOptions;

/** What a function cannot work without. The app's settings are added to it. */
export interface Needs
  extends Pick<
    Args,
    "environment" | "nodejs" | "permissions" | "link" | "copyFiles" | "transform"
  > {
  /** The names of the links in `environment`. */
  readonly ownLinks: readonly string[];
  /** Inner transforms that run after those of the app. */
  readonly lastTransform?: Args["transform"];
}

const whenResolved: WhenResolved = (both, combine) => $output(both).apply(combine);

/** Applies `transform.consumer`, `transform.sweeper` or `transform.api`. */
export function transformFunction(
  name: string,
  args: Args,
  opts: Opts,
  transform: Transform<Args> | undefined,
): [Args, Opts] {
  const changed = { ...opts };
  return [withTransform(name, args, changed, transform, whenResolved), changed];
}

/** @param needsOf gets the arguments after all transforms */
export function createFunction(
  name: string,
  given: Args,
  opts: Opts,
  needsOf: (args: Args) => Needs,
): sst.aws.Function {
  const args = copyOf(given);
  const settle = provideMissingArgs(args, { whenResolved, warn });
  afterGlobalTransforms(sst.aws.Function, args, () => {
    settle();
    Object.assign(args, withNeeds(name, args, needsOf(args)), timeoutOf(name, args, given));
  });
  return new sst.aws.Function(name, args, { ...opts });
}

/** Creates the function `NAMEHandler`, and the schedule `NAME` that invokes it each minute. */
export function createScheduledFunction(
  name: string,
  given: Args,
  opts: Opts,
  needsOf: (args: Args) => Needs,
): $util.Output<sst.aws.Function> {
  let schedule = (_: sst.aws.Function): void => {};
  const created = new Promise<sst.aws.Function>((resolve) => {
    schedule = resolve;
  });
  // SST 4.2 accepts no function here, and has no `targetArn`, which names a published version.
  const arn = $output(created).apply((one) => one.targetArn ?? one.arn);
  let args = given;
  const shown = copyOf(given);
  const settle = provideMissingArgs(shown, { whenResolved, warn });
  const cron: sst.aws.CronV2Args = { schedule: "rate(1 minute)", function: shown };
  // The schedule would create the function from a copy of its arguments, which `createFunction` cannot
  // reach. So it gets the ARN of a function that is its own child.
  afterGlobalTransforms(sst.aws.CronV2, cron, () => {
    settle();
    if (isPlain(cron.function)) args = { ...shown, ...asObject(cron.function) };
    else
      warn(
        `${name} ignores the function that $transform gives its schedule. Use transform.sweeper of Todoke.`,
      );
    cron.function = arn;
  });
  const parent = new sst.aws.CronV2(name, cron, opts);
  schedule(createFunction(`${name}Handler`, args, { parent }, needsOf));
  return $output(created);
}

function withNeeds(name: string, args: Args, needs: Needs): object {
  const link = args.link && withoutHidingLinks(name, args.link, needs.ownLinks);
  const nodejs = $output([needs.nodejs, args.nodejs]).apply(([own, others]) => {
    const esbuild = others?.esbuild ?? own?.esbuild;
    return {
      ...own,
      ...others,
      ...(own?.format && { format: own.format }),
      esbuild: { ...esbuild, define: { ...define, ...esbuild?.define } },
    };
  });
  const added = addArgs(needs, { ...args, link }, whenResolved);
  return { ...addArgs(added, { transform: needs.lastTransform }, whenResolved), nodejs };
}

/** SST prefers a real link to a variable, so the function would use the app's table or topic. */
function withoutHidingLinks(
  name: string,
  link: NonNullable<Args["link"]>,
  ownLinks: readonly string[],
): $util.Output<unknown[]> {
  return $output(link).apply((links) =>
    $output(links.map((one): string => one?.urn ?? "")).apply((urns) =>
      links.filter((_, index) => {
        const linked = urns[index].split("::").at(-1) ?? "";
        if (ownLinks.includes(linked)) warn(hiddenLinkWarning(name, linked));
        return !ownLinks.includes(linked);
      }),
    ),
  );
}

/** A function starts no work in its last seconds, so with less time it would do nothing. */
const MIN_TIMEOUT_SECONDS = 10;

function timeoutOf(name: string, { timeout }: Args, { timeout: own }: Args): Partial<Args> {
  if (timeout === own) return {};
  const checked = $output([timeout, own]).apply(([changed, before]) => {
    const [, seconds] = /^([\d.]+) second/.exec(changed ?? "") ?? [];
    if (changed !== undefined && !(Number(seconds) < MIN_TIMEOUT_SECONDS)) return changed;
    warn(`${name} keeps its timeout of ${before}. The one from $transform is too short for it.`);
    return before;
  });
  // Todoke gives each of its functions a timeout, so `before` is defined.
  return { timeout: checked as Args["timeout"] };
}
