// From the declaration of one function to its code and settings in the local system.
import { OWN_LINKS } from "@todoke/lambda/variables";
import type { AppFunction } from "@todoke/local/base/app";
import { UsageError } from "@todoke/local/base/usage-error";
import { findHandlerFault } from "../args/handler.ts";
import { formatNotATable } from "../args/mistakes.ts";
import { findFunctionCode } from "./code.ts";
import { localTableName } from "./components.ts";
import type { Declarations, OwnFunction, Resource } from "./declarations.ts";
import { findLinkedResources, resolveArgs, resolveFunctionSettings } from "./functions.ts";
import type { Configuration } from "./run.ts";
import { Undeployable } from "./undeployable.ts";

const isTable = ({ type }: Resource): boolean => type === "sst.aws.Dynamo";

/** The tables that the app declares with their keys. A table from `get` has no `args`. */
export const listDeclaredTables = ({ resources }: Declarations): Resource[] =>
  [...resources.values()].filter(
    (resource) => isTable(resource) && resource.args && !resource.isOwn,
  );

const CODE_ARGS = ["handler", "bundle", "nodejs", "copyFiles"];
/** Arguments that change what a function does on AWS, and not here. */
const NOT_APPLIED = ["layers", "injections", "hook", "volume", "durable"];

/** The reader also collects the tables that the functions use, in `needed` and `reached`. */
export function createFunctionReader({ root, stage, declarations }: Configuration) {
  const { resources, outputs } = declarations;
  const fail = ({ name, at }: Resource, fault: string): never => {
    throw new UsageError(declarations.located(`${name}: ${fault}`, at));
  };

  /** The tables without which the system does not start. */
  const needed = new Set<Resource>();
  /** Every table that a function links, or names in a variable. */
  const reached = new Set<Resource>();

  /** @returns the function's code, or an error message */
  async function readCode(resource: Resource) {
    const warn = (text: string) => declarations.warn(`${resource.name}: ${text}`, resource.at);
    const ignored = NOT_APPLIED.filter((name) => {
      const value = resource.args?.[name];
      return Array.isArray(value) ? value.length > 0 : Boolean(value);
    });
    if (ignored.length > 0) warn(`the local system does not apply ${ignored.join(", ")}`);
    const code = findFunctionCode(root, await resolveArgs(resource, CODE_ARGS, declarations), warn);
    const { handler } = resource.givenArgs ?? {};
    if (typeof code !== "string" || handler === resource.args?.handler) return code;
    // A transform has changed the handler, and the new one was not found. It may be that of a
    // layer, which wraps the app's handler.
    const withOriginalHandler = {
      ...(await resolveArgs(resource, CODE_ARGS, declarations)),
      handler,
    };
    warn("the handler from its transform is not a file here, so its own handler runs");
    return findFunctionCode(root, withOriginalHandler, warn);
  }

  async function readSettings(resource: Resource, tables: Resource[], ownLinks: readonly string[]) {
    const { linked, ...settings } = await resolveFunctionSettings(
      resource,
      tables,
      ownLinks,
      declarations,
    );
    const values = Object.values(settings.environment);
    for (const table of listDeclaredTables(declarations)) {
      if (linked.includes(table) || values.includes(localTableName(table.name))) reached.add(table);
    }
    return settings;
  }

  /** Reads a function that reads a queue: the consumer or a subscriber. */
  async function toReader(
    { resource, given: options }: OwnFunction,
    kind: "consumer" | "subscriber",
  ): Promise<AppFunction> {
    const ownLinks: readonly string[] = OWN_LINKS[kind];
    const list: unknown[] = Array.isArray(options.tables) ? options.tables : [];
    const tables = list.map((instance, index) => {
      const table = resources.get(instance);
      if (!table || !isTable(table)) return fail(resource, formatNotATable(index));
      if (table.args) return table;
      return fail(
        resource,
        `${table.name} exists in AWS, so its keys are unknown locally. Declare it for this stage: $app.stage === "${stage}" ? new sst.aws.Dynamo("${table.name}", { … }) : sst.aws.Dynamo.get(…)`,
      );
    });
    const links = findLinkedResources(await outputs.resolve(options.link), () => {}, declarations);
    for (const linked of [...tables, ...links]) {
      if (ownLinks.includes(linked.name)) {
        fail(
          resource,
          `A linked resource cannot be called ${linked.name}, because Todoke uses that name. Rename it.`,
        );
      }
      if (listDeclaredTables(declarations).includes(linked)) needed.add(linked);
    }
    const code = await readCode(resource);
    if (typeof code === "string") {
      // A text with an unknown part resolves to an object, and is then not checked.
      const handler =
        typeof options.handler === "string" && (await outputs.resolve(options.handler));
      const fault = findHandlerFault(root, { handler, bundle: options.bundle });
      if (fault === undefined) return fail(resource, code);
      const message = declarations.located(`${resource.name}: ${fault}`, resource.at);
      throw new Undeployable(message, kind === "subscriber" ? resource.name : undefined);
    }
    return {
      ...code,
      ...(await readSettings(resource, tables, ownLinks)),
      tables: tables.map(({ name }) => localTableName(name)),
    };
  }

  return { fail, readCode, readSettings, toReader, needed, reached };
}
