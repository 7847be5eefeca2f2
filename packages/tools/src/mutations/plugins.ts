// Stryker loads this file. It decides which mutations count.
import { hash } from "node:crypto";
import { relative } from "node:path";

interface Position {
  readonly line: number;
  readonly column: number;
}

export interface Mutation {
  readonly id: string;
  readonly fileName: string;
  readonly location: { readonly start: Position; readonly end: Position };
  readonly replacement: string;
}

/** A string or a template in Babel's syntax tree. */
interface TextNode {
  readonly value?: unknown;
  readonly quasis?: readonly { readonly value: { readonly raw: string } }[];
}

/** A text with two words in a row is a message, unless it is an expression for DynamoDB. */
export function isMessage({ value, quasis }: TextNode): boolean {
  const text = quasis?.map((part) => part.value.raw).join("$") ?? value;
  if (typeof text !== "string") return false;
  return /[a-z),] [a-z]{2}/i.test(text) && !/\b(SET|REMOVE|WHERE|AND|OR)\b/.test(text);
}

/** Each mutation is drawn on its own, so a larger sample contains a smaller one of the same seed. */
function isInSample({ fileName, location, replacement }: Mutation): boolean {
  const { MUTATION_SEED, MUTATION_PERCENT } = process.env;
  const name = JSON.stringify([MUTATION_SEED, relative(".", fileName), location, replacement]);
  return hash("sha256", name, "buffer").readUInt32BE() / 2 ** 32 < Number(MUTATION_PERCENT) / 100;
}

export const strykerPlugins = [
  {
    kind: "Ignore",
    name: "messages",
    value: {
      shouldIgnore: ({ node }: { node: TextNode }) => (isMessage(node) ? "A message" : undefined),
    },
  },
  // Stryker has no samples, but it neither runs nor counts what a checker refuses.
  {
    kind: "Checker",
    name: "sample",
    value: {
      init: async () => {},
      group: async (mutations: readonly Mutation[]) => [mutations.map(({ id }) => id)],
      check: async (mutations: readonly Mutation[]) =>
        Object.fromEntries(
          mutations.map((mutation) => [
            mutation.id,
            { status: isInSample(mutation) ? "passed" : "compileError" },
          ]),
        ),
    },
  },
];
