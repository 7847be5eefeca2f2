// Asks the compiler what an app can import, and which fields and arguments that leads to.
import { join } from "node:path";
import { root } from "@todoke/testing/root";
import { createFileSystemLayer } from "typescript/fs";
import {
  API,
  ModifierFlags,
  type NodeHandle,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
} from "typescript/sync";
import { read } from "./page.ts";

/** Apps only pass these on, or their fields are those of DynamoDB, SST or a Postgres client. */
const OPAQUE =
  /^(AppClient|EventType|BusinessWrite|TimerWrite|TransactItem|SqlTransaction|SenderDatabase|Table|TableInput|Drizzle|DrizzleTransaction|Prisma|PgTableWithColumns)$/;

/** Fields that ElectroDB and Pulumi define. Todoke's types only repeat them. */
const FOREIGN_FIELDS = ["commit", "__edb_e__", "__edb_v__", "__pulumiType"];

/** Apps only catch these, so their constructors need no documentation. */
const THROWN_BY_TODOKE = ["EventRefused", "SendFailed", "SendRefused"];

const sources: Record<string, string> = JSON.parse(read("packages/todoke/package.json")).exports;
export const modules = Object.keys(JSON.parse(read("package.json")).exports)
  .filter((path) => path !== "./package.json")
  .map((path) => ({
    module: path.replace(".", "todoke"),
    file: join(root, "packages/todoke", sources[path] ?? path),
  }));

/** Files that only the compiler sees. SST's own types are a download, so one stand-in replaces them. */
const config = join(root, "reference.json");
const virtualFiles = {
  [config]: JSON.stringify({
    extends: "./tsconfig.json",
    files: ["reference.d.ts", ...modules.map(({ file }) => file)],
    include: [],
  }),
  [join(root, "reference.d.ts")]:
    "declare namespace sst.aws { interface FunctionArgs { transform?: {} } }",
};

export interface Exports {
  /** Each exported value and type, as "todoke/send: webhook". */
  readonly names: string[];
  /** Each exported function, class and constant, as "webhook". */
  readonly values: string[];
  /** Each field, as "webhook: secret", and each function with its number of arguments, as "webhook: webhook(2)". */
  readonly entries: string[];
  /** The given sections whose name the package has. */
  readonly sections: Set<string>;
}

/**
 * @param sections the page's headings, in their order. A field belongs to the closest export, option
 *   or argument above it that has a section. If several lead to it, it belongs to the first.
 */
export const readExports = (sections: readonly string[]): Exports =>
  withProject((project) => exportsOf(project, sections));

export function withProject<Result>(use: (project: Project) => Result): Result {
  const api = new API({ cwd: root });
  const fileSystem = createFileSystemLayer(Object.entries(virtualFiles));
  try {
    const [project] = api.createSnapshot({ openProjects: [config], fileSystem }).getProjects();
    if (project === undefined) throw new Error("The compiler has not opened the project");
    return use(project);
  } finally {
    api.close();
  }
}

/** @returns what a call may pass, if the type is an `InCall` */
export function inCall(checker: Project["checker"], type: Type): Type | undefined {
  const field =
    type.isIndexedAccessType() && checker.getPropertyOfType(type.getObjectType(), "call");
  return field ? checker.getTypeOfSymbol(field) : undefined;
}

function exportsOf({ program, checker }: Project, sections: readonly string[]): Exports {
  const found: Exports = { names: [], values: [], entries: [], sections: new Set() };
  const seen = new Set<string>();

  /** The same declaration, or the same path in another member of a union, counts once. */
  function isNew(declaration: NodeHandle | undefined, path: readonly string[]): boolean {
    if (!declaration || !isOurs(declaration) || isPrivate(declaration)) return false;
    const keys = [`${declaration.path} ${declaration.index} ${path.at(-1)}`, path.join(".")];
    if (keys.some((key) => seen.has(key))) return false;
    for (const key of keys) seen.add(key);
    return true;
  }

  function add(path: readonly string[], entry: string): void {
    found.entries.push(`${path.findLast((name) => sections.includes(name)) ?? path[0]}: ${entry}`);
  }

  /** @param isNamed the page names it, so it also shows its arguments if it is a function */
  function visit(type: Type | undefined, path: readonly string[], isNamed = false): void {
    const name = path.at(-1) ?? "";
    if (sections.includes(name)) found.sections.add(name);
    if (!type || OPAQUE.test((type.getAliasSymbol() ?? type.getSymbol())?.name ?? "")) return;
    // A type such as Json contains itself.
    if (seen.has(`${type.id} ${path}`)) return;
    seen.add(`${type.id} ${path}`);
    if (!type.isObjectType() || !isOurs(type.getSymbol()?.declarations[0])) {
      for (const inner of typesIn(type)) visit(inner, path);
    }
    if (!type.isObjectType()) return;

    const calls = checker.getSignaturesOfType(type, SignatureKind.Call);
    for (const signature of [
      ...calls,
      ...checker.getSignaturesOfType(type, SignatureKind.Construct),
    ]) {
      const parameters = signature.getParameters();
      if (!isNew(signature.declaration, [...path, `(${parameters.length})`])) continue;
      if (!THROWN_BY_TODOKE.includes(name)) {
        if (isNamed && parameters.length > 0) add(path, `${name}(${parameters.length})`);
        for (const one of parameters) visit(checker.getTypeOfSymbol(one), [...path, one.name]);
      }
      visit(checker.getReturnTypeOfSignature(signature), [...path, "result"]);
    }
    for (const field of checker.getPropertiesOfType(type)) {
      const fieldPath = [...path, field.name];
      const isErrorName = field.name === "name" && checker.getPropertyOfType(type, "stack");
      // The compiler's name for a key such as `Symbol.iterator`.
      const isSymbol = field.name.startsWith("__@");
      if (isErrorName || isSymbol || FOREIGN_FIELDS.includes(field.name)) continue;
      // Two members of a union can each declare this field. It is listed once, with the fields of both types.
      const isListed = seen.has(fieldPath.join("."));
      if (!isNew(field.declarations[0], [String(type.id), ...fieldPath])) continue;
      if (!isListed) add(path, field.name);
      seen.add(fieldPath.join("."));
      const fieldType = checker.getTypeOfSymbol(field);
      visit(fieldType && checker.getNonNullableType(fieldType), fieldPath, true);
    }
  }

  /** The members of a union, the elements of an array, the result of a promise, and the like. */
  function typesIn(type: Type): readonly (Type | undefined)[] {
    if (type.isUnionType() || type.isIntersectionType()) return type.getTypes() ?? [];
    if (type.isSubstitutionType()) return [type.getBaseType()];
    if (type.isIndexedAccessType()) return [inCall(checker, type)];
    if (type.isTypeParameter()) return [checker.getBaseConstraintOfType(type)];
    if (type.isTypeReference()) return checker.getTypeArguments(type);
    return type.isObjectType() ? checker.getIndexInfosOfType(type).map((one) => one.valueType) : [];
  }

  const values = modules.flatMap(({ module, file }) => {
    const source = program.getSourceFile(file);
    const symbol = source && checker.getSymbolAtLocation(source);
    if (!symbol) throw new Error(`packages/todoke/package.json has no source for ${module}`);
    return checker.getExportsOfModule(symbol).flatMap((exported) => {
      const { name, flags } = exported;
      found.names.push(`${module}: ${name}`);
      const value = flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      return value.flags & SymbolFlags.Value ? { name, type: checker.getTypeOfSymbol(value) } : [];
    });
  });
  values.sort((a, b) => sections.indexOf(a.name) - sections.indexOf(b.name));
  for (const { name, type } of values) {
    found.values.push(name);
    visit(type, [name], true);
    // The fields of a class, also if it has no constructor of its own.
    const [construct] = type ? checker.getSignaturesOfType(type, SignatureKind.Construct) : [];
    visit(construct && checker.getReturnTypeOfSignature(construct), [name, "result"]);
  }
  return found;
}

export const isOurs = (declaration: NodeHandle | undefined): boolean =>
  /^(?!.*\/node_modules\/).*\/packages\//.test(declaration?.path ?? "");

export function isPrivate(declaration: NodeHandle): boolean {
  const node = declaration.resolve();
  return Boolean(Object(node).modifierFlags & ModifierFlags.Private);
}
