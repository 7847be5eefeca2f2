import {
  type Symbol as Field,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
} from "typescript/sync";
import { expect, test } from "vitest";
import { inCall, isOurs, isPrivate, modules, withProject } from "./exports.ts";

/** Only Todoke creates these. */
const OWN_VALUES = /^(EventType|SenderDatabase)$/;

/** @returns each optional field that an app fills and that refuses undefined, as "send: tx" */
function strictInputs({ program, checker }: Project): string[] {
  const found = new Set<string>();
  const seen = new Set<string>();

  function allowsUndefined(field: Field, type: Type): boolean {
    // SST's types are not loaded, and count as `any`.
    if (type.flags & TypeFlags.Any)
      return /\| (undefined|Missing);?$/.test(field.declarations[0]?.resolve()?.getText() ?? "");
    if (type.flags & TypeFlags.Unknown) return true;
    // The compiler marks a field that may only be missing with another type of the same name.
    const members = type.isUnionType() ? (type.getTypes() ?? []) : [type];
    return members.some(
      (one) => (inCall(checker, one) ?? one).id === checker.getUndefinedType().id,
    );
  }

  /** @param isInput the app creates this value. A function's arguments come from the other side. */
  function visit(type: Type | undefined, owner: string, isInput: boolean): void {
    if (!type || seen.has(`${type.id} ${isInput}`)) return;
    seen.add(`${type.id} ${isInput}`);
    if (OWN_VALUES.test(type.getSymbol()?.name ?? "")) return;
    const follow = (inner: Type | undefined) => visit(inner, owner, isInput);
    if (type.isUnionType() || type.isIntersectionType()) {
      const members = type.getTypes() ?? [];
      // Of an `OrInCall`, only the member for calls must accept undefined.
      const forCalls = members
        .map((one) => inCall(checker, one))
        .find((one) => one && !(one.flags & TypeFlags.Undefined));
      (forCalls ? [forCalls] : members).forEach(follow);
    }
    if (type.isSubstitutionType()) follow(type.getBaseType());
    if (type.isTypeParameter()) follow(checker.getBaseConstraintOfType(type));
    if (!type.isObjectType()) return;
    if (type.isTypeReference() && !isOurs(type.getSymbol()?.declarations[0])) {
      checker.getTypeArguments(type).forEach(follow);
      return;
    }
    for (const { valueType } of checker.getIndexInfosOfType(type)) follow(valueType);
    for (const kind of [SignatureKind.Call, SignatureKind.Construct]) {
      const all = checker.getSignaturesOfType(type, kind);
      // Their second overload is only for `ConstructorParameters` and `Parameters`.
      const hasCopy =
        kind === SignatureKind.Construct || type.getSymbol()?.name === "createSubscriber";
      for (const signature of hasCopy ? all.slice(0, 1) : all) {
        if (!isOurs(signature.declaration)) continue;
        for (const one of signature.getParameters())
          visit(checker.getTypeOfSymbol(one), owner, !isInput);
        follow(checker.getReturnTypeOfSignature(signature));
      }
    }
    for (const field of checker.getPropertiesOfType(type)) {
      const [declaration] = field.declarations;
      if (!declaration || !isOurs(declaration) || isPrivate(declaration)) continue;
      // A field such as `[Symbol.iterator]?: never` only excludes types. No app fills it.
      if (field.name.startsWith("__@")) continue;
      const inner = checker.getTypeOfSymbol(field);
      if (isInput && field.flags & SymbolFlags.Optional && inner && !allowsUndefined(field, inner))
        found.add(`${owner}: ${field.name}`);
      follow(inner);
    }
  }

  for (const { file } of modules) {
    const source = program.getSourceFile(file);
    const symbol = source && checker.getSymbolAtLocation(source);
    if (!symbol) throw new Error(`${file} is not a module`);
    for (const one of checker.getExportsOfModule(symbol)) {
      const value = one.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one;
      seen.clear();
      if (value.flags & SymbolFlags.Value) visit(checker.getTypeOfSymbol(value), one.name, false);
    }
  }
  return [...found].sort();
}

test("each optional input accepts undefined, unless that could remove a guarantee", () => {
  // Without `tx`, an event ignores its transaction. With another name or inbox, receipts are not found.
  expect(withProject(strictInputs)).toEqual([
    "createSubscriber: inbox",
    "createSubscriber: name",
    "createSubscriber: tx",
    "send: tx",
    "tryApp: tx",
    "trySubscriber: inbox",
    "trySubscriber: name",
    "trySubscriber: tx",
  ]);
});
