// Finds in a query's text whether it reads, writes, locks, ends the transaction, or changes session
// state that would outlast the transaction. It does not see inside stored functions or DO blocks.

/** What one query does. It can hold several statements. */
export interface Effects {
  readonly endsTransaction: boolean;
  /** Its reads, and its changes of rows that exist, in their order. */
  readonly steps: readonly ("read" | "change")[];
  /** It takes a lock, sets the isolation level, or is a DO block, which can do either. */
  readonly keepsLevel: boolean;
  /** The names that stand before a parenthesis, without their schemas. */
  readonly calledNames: readonly string[];
  /** It names the setting of a timeout, so the app may expect that timeout. */
  readonly setsTimeout: boolean;
  readonly rollsBackToSavepoint: boolean;
  readonly resetsAll: boolean;
  /** The settings that it changes for the session. Undefined for a name that cannot be read. */
  readonly settings: readonly (string | undefined)[];
  /** The temporary tables that it creates and that keep their rows, as SQL identifiers. */
  readonly temporaryTables: readonly string[];
}

/** A call of `set_config` reads no row. */
const READ = /(^| )select (?!(pg_catalog\.)?set_config )|(^|\( )table /;
const CHANGE = /(^| )(update|delete|merge|call) /;
const LOCK = /(^| )for (no key |key )?(update|share)( |$)|[ .]pg_(try_)?advisory\w* \(|^lock /;
const OWN_LEVEL = /^(do |set transaction .*isolation )/;

/** A change that joins another table can return that table's columns. */
const JOIN = /(?<!delete|distinct) from | using /;

function listSteps(code: string): Effects["steps"] {
  const steps: Effects["steps"][number][] = READ.test(code) ? ["read"] : [];
  if (!CHANGE.test(code)) return steps;
  const returnsJoined = code.includes(" returning ") && JOIN.test(code);
  return returnsJoined ? [...steps, "change", "read"] : [...steps, "change"];
}

/** @param values the query's parameters */
export function readEffects(text: string, values: readonly unknown[] = []): Effects {
  const statements = splitStatements(text);
  const words = statements.flat();
  const code = statements.map(joinCode);
  // A function that is defined with `BEGIN ATOMIC` has semicolons in its body, and closes with END.
  // That END is not the one that commits.
  const hasBody = words.some((word, index) => word === "begin" && words[index + 1] === "atomic");
  return {
    endsTransaction: statements.some((statement) =>
      statement[0] === "end" ? !hasBody : endsTransaction(statement),
    ),
    steps: code.flatMap(listSteps),
    keepsLevel: code.some((statement) => LOCK.test(statement) || OWN_LEVEL.test(statement)),
    calledNames: words.flatMap((word, index) =>
      words[index + 1] === "(" && /^["\w\x80-\uffff.]/.test(word) ? withoutSchema(word) : [],
    ),
    setsTimeout: [...words, ...values].some(
      (word) => typeof word === "string" && /^\W?(lock|statement)_timeout\W?$/.test(word),
    ),
    rollsBackToSavepoint: code.some((statement) => statement.startsWith("rollback ")),
    resetsAll: code.includes("reset all"),
    settings: [...statements.flatMap(findSetTargets), ...findSetConfigTargets(words, values)],
    temporaryTables: statements.flatMap(findTemporaryTable),
  };
}

/**
 * Whether the query begins as a whole write, or is a `WITH` that contains one. A fragment such as
 * `update set yen = 1` or `update nowait` is none.
 */
export function isWrite(text: string): boolean {
  const code = joinCode(splitStatements(text)[0] ?? []);
  return (
    /^(insert|update|delete|merge|call|with) /.test(code) &&
    /(^|[()] )(insert into |update (\S+ ){1,8}set |delete from |merge into |call )/.test(code)
  );
}

type Words = readonly string[];

/**
 * Matches, in this order: a line comment, the start of a block comment, an `E'…'` string, a plain
 * string, a quoted identifier, a dollar-quoted string, a word, or any other character.
 *
 * @see https://www.postgresql.org/docs/current/sql-syntax-lexical.html
 */
const TOKEN =
  /--[^\r\n]*|\/\*|e'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'|'[^']*'|(?:"[^"]*")+|(\$(?!\d)[\w\x80-\uffff]*\$).*?\1|[\w$.\x80-\uffff]+|\S/gis;

/** Drops comments. A quoted text is one word, and all others are in lower case. */
function splitStatements(text: string): Words[] {
  const statements: string[][] = [[]];
  const tokens = new RegExp(TOKEN);
  for (let match = tokens.exec(text); match; match = tokens.exec(text)) {
    const [token] = match;
    if (token === "/*") tokens.lastIndex = findCommentEnd(text, match.index);
    else if (token === ";") statements.push([]);
    else if (/^["']/.test(token)) statements.at(-1)?.push(token);
    else if (!token.startsWith("--")) statements.at(-1)?.push(token.toLowerCase());
  }
  return statements;
}

/** Comments can be nested. */
function findCommentEnd(text: string, start: number): number {
  let depth = 0;
  for (const mark of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return start + mark.index + 2;
  }
  return text.length;
}

/** A statement with an empty text in place of each quoted one, so that a pattern finds only its SQL. */
const joinCode = (words: Words): string =>
  words.map((word) => (/^(["']|e'|\$(?!\d))./s.test(word) ? "''" : word)).join(" ");

const withoutSchema = (word: string): string =>
  word.startsWith('"') ? word.slice(1, -1) : word.slice(word.lastIndexOf(".") + 1);

const joinFirstWords = (words: Words): string => `${words.slice(0, 10).join(" ")} `;

const endsTransaction = (words: Words): boolean =>
  /^(commit |abort |prepare transaction '|rollback (?!(\w+ )?to ))/.test(joinFirstWords(words));

/**
 * SET has special forms, whose first word is not the name of the setting. An empty list means that
 * the form changes nothing beyond the transaction.
 */
const SPECIAL_FORMS = new Map<string, Effects["settings"]>([
  ["local", []],
  ["transaction", []],
  ["constraints", []],
  ["time", ["timezone"]],
  ["schema", ["search_path"]],
  ["names", ["client_encoding"]],
  ["xml", ["xmloption"]],
  ["characteristics", ["default_transaction_isolation", "default_transaction_read_only"]],
  ["authorization", ["session_authorization"]],
  ["all", ["search_path"]],
]);

function findSetTargets(words: Words): Effects["settings"] {
  const start = joinFirstWords(words).replace(/ ?\. ?/g, ".");
  const [, name] = /^(?:re)?set (?:session )*(\S+)/.exec(start) ?? [];
  return name === undefined ? [] : (SPECIAL_FORMS.get(name) ?? [toName(name.replaceAll('"', ""))]);
}

/** The settings that calls of `set_config(name, value, is_local)` change for the session. */
function findSetConfigTargets(words: Words, values: readonly unknown[]): Effects["settings"] {
  /** @returns the value of a parameter such as `$1`, of `true` or of a string. Otherwise undefined. */
  const parseConstant = ([word = "", next = ":"]: Words = []): unknown => {
    // Only a cast may follow.
    if (next !== ":") return undefined;
    if (/^\$\d+$/.test(word)) return values[Number(word.slice(1)) - 1];
    return word === "true" || /^'(.*)'$/.exec(word)?.[1];
  };
  return words.flatMap((word, index) => {
    if (!/^(pg_catalog\.)?set_config$/.test(word) || words[index + 1] !== "(") return [];
    const [name, , isLocal] = splitArguments(words.slice(index + 2));
    return /^(t|true|on)$/.test(String(parseConstant(isLocal)))
      ? []
      : [toName(parseConstant(name))];
  });
}

/** @param words those after the opening parenthesis */
function splitArguments(words: Words): Words[] {
  const args: string[][] = [[]];
  let depth = 0;
  for (const word of words) {
    if (word === "(" || word === "[") depth += 1;
    if (word === ")" || word === "]") depth -= 1;
    if (depth < 0) break;
    if (word === "," && depth === 0) args.push([]);
    else args.at(-1)?.push(word);
  }
  return args;
}

const toName = (name: unknown): string | undefined =>
  typeof name === "string" && /^[\w.]+$/.test(name) ? name.toLowerCase() : undefined;

function findTemporaryTable(words: Words): string[] {
  const index = words.findIndex((word) => word === "temp" || word === "temporary");
  const isCreate = words[0] === "create" && words[index + 1] === "table";
  const isSelectInto = words[0] === "select" && words[index - 1] === "into";
  if (!(isCreate || isSelectInto) || / on commit (drop|delete)/.test(words.join(" "))) return [];
  const name = words.slice(index + 1).find((word) => !/^(table|if|not|exists)$/.test(word));
  return name === undefined ? [] : [name.replace(/^pg_temp\./, "")];
}
