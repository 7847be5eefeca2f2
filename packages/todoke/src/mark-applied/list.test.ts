import { describe, expect, test } from "vitest";
import { type ListOptions, parseList } from "./list.ts";

const read = (text: string, options: ListOptions = {}) => parseList(text, "ids", options).ids;
const id = { column: "id" };

test.each<[string, string, ListOptions?]>([
  ["lines", "e1\ne2"],
  ["CRLF, spaces and empty lines", "\r\n e1 \r\n\r\ne2\u{a0}\r\n"],
  ["CR", "e1\re2\r"],
  ["quoted lines", '"e1"\n"e2"\n'],
  ["one column with a header", "id\ne1\ne2\n", id],
  ["CSV", 'note,ID\n"a,""b""\nc",e1\n,"e2"\n,\n', id],
  ["semicolons below a title", "sep=;\nPaid, May\n\nyen;id\n1,5;e1\n2;e2\n", id],
  ["TSV with empty values", "a\tb\tid\n\t\te1\nx,y\t\te2\n", id],
  ["files that were joined", "id,n\ne1,1\n\u{feff}id,n\ne2,2\n", id],
  ["psql with one column", " id \n----\n e1\n e2\n(2 rows)\n\n"],
  ["psql", ' body    | id \n---------+----\n {"a":1} | e1\n         | e2\n(2 行)\n', id],
  ["psql with Unicode lines", " n │ id\n───┼────\n 1 │ e1\n 2 │ e2\n", id],
  ["psql -A", "n|id\n1|e1\n2|e2\n(2 rows)\n", id],
  ["psql -t", " e1\n e2\n\n"],
  ["mysql", "+----+\n| id |\n+----+\n| e1 |\n| e2 |\n+----+\n2 rows in set (0.00 sec)\n"],
  ["a JSON array", '[\n"e1",\n"e2"]'],
  ["JSON Lines", '{"data":{"id":"e1"}}\n{"data":{"id":"e2"}}', { column: "data.id" }],
  ["a scan of DynamoDB", '{"Items":[{"id":{"S":"e1"}},{"id":{"S":"e2"}}],"Count":2}', id],
  ["pages", '{"data":[{"id":"e1"}],"has_more":true}{"data":[{"id":"e2"}],"has_more":false}', id],
])("reads %s", (_, text, options) => {
  expect(read(text, options)).toEqual(["e1", "e2"]);
});

test("keeps every digit, adds the prefix, and counts repeats", () => {
  expect(read("[820982911946154508, 7]")).toEqual(["820982911946154508", "7"]);
  const unusual = ["007", "123e4567", "1234567890123450", "{AB-12}", "注文-1"];
  expect(read(unusual.join("\n"))).toEqual(unusual);
  const list = parseList("e1\ne2\ne1", "ids", { prefix: "stripe/" });
  expect(list).toEqual({ ids: ["stripe/e1", "stripe/e2"], repeats: 1 });
});

test("--exact accepts what only looks wrong, but no invalid id", () => {
  const lines = ["id", "auth0|1", "a, b ", '"9b2cf5"', "1.5E+15", "1000000000000000000"];
  expect(read(lines.join("\r\n"), { exact: true })).toEqual(lines);
  expect(read("id,n\na b,1", { column: "id", exact: true })).toEqual(["a b"]);
  expect(read('["id", " a ", "(3 rows)"]', { exact: true })).toEqual(["id", " a ", "(3 rows)"]);
  expect(() => read("e1\na\tb", { exact: true })).toThrow(/^ids:2: .* control character/);
});

test.each<[string, string, ListOptions?]>([
  ["\n", "ids has no ids"],
  ["id,n\n", "ids has no ids", id],
  ["e1\n1.23E+15", 'ids:2: "1.23E+15" is a number that a spreadsheet has rounded'],
  ['note;id\n"a\nb";e1\n\n;1,23E+15', 'ids:5: "1,23E+15" is a number that', id],
  ["[1,\n1.23E+15]", 'ids:2: "1.23E+15" is a number that'],
  ["7\n820982911946154000", 'ids:2: "820982911946154000" and every other long number'],
  ["1\n1234.0", 'ids:2: "1234.0" is a formatted number'],
  ["e1\n#N/A", 'ids:2: "#N/A" is a spreadsheet'],
  ["e1\nNULL", 'ids:2: "NULL" stands for a missing value'],
  ["e1\ne\u{200b}2", 'ids:2: "e\\u{200b}2" has an invisible'],
  ["id,yen\ne1,5\nTotal,5", 'ids:3: "Total" labels a row of totals', id],
  ["\n```\nabc\n```", "ids:2: this line begins a code block of Markdown"],
  ['// May\n{"id":"e1"}', 'ids:1: not valid JSON: expected a value but found "// May"', id],
  ["e1\nTotal 1", 'ids:2: "Total 1" has a space'],
  ["e1\nundefined", 'ids:2: "undefined" is not valid', { prefix: "stripe/" }],
  [`e1\n${"1".repeat(2_000)}`, "The event id is 2000 bytes"],
  ["stripe/e1", 'ids:1: "stripe/e1" has the prefix already', { prefix: "stripe/" }],
  ["event_id\nabc", 'ids:1: "event_id" looks like a header'],
  ["注文番号\n1001", 'ids:1: "注文番号" looks like a header'],
  ["id,yen\ne1,5", 'ids:1: this line has several columns: "id", "yen"'],
  ["e1\ne2,e3", "ids:2: this line has several columns"],
  ["key,yen\ne1,5", 'ids:1: there is no column "id". This line has: "key", "yen"', id],
  ["-[ RECORD 1 ]\nid | e1\nn  | 5", "ids:1: this is psql's expanded display", id],
  ["id,id\ne1,e2", 'ids:1: two columns are named "id"', id],
  ["id,yen\ne1,5\n,6", "ids:3: the id is empty", id],
  ["name,id\nIto, Jr.,e1", "ids:2: the header has 2 columns, and this line has 3", id],
  ["id,yen\ne1,5\ne", "ids:3: the header has 2 columns, and this line has 1", id],
  ['id,note\ne1,"a\ne2,"b\ne3,c', "ids:2: a quote is not closed", id],
  ['{"id":"e1"}', 'ids:1: this object has "id". Name the field'],
  ['{"id":"e1"}\n{"lines":[{"id":"l1"}]}', 'ids:2: a value has no field "id"', id],
  ['[{"id":"e1"},\n{"id":null}]', "ids:2: the id is not a text or a number", id],
  ['["e1",\n"e2"', "ids:2: not valid JSON"],
  [
    "a1\na2\nid\nz1",
    "ids:1: this line looks like a row, but the header is below it, on line 3",
    id,
  ],
  ["a1,\nid,note\nz1,x", "ids:1: this line looks like a row", id],
  ['{"data":[{"id":"e1"}],"next_cursor":"x"}', "ids:1: the last page has next_cursor", id],
  ['{"Items":[{"id":"e1"}],"NextToken":"x"}', "ids:1: the last page has NextToken", id],
])("refuses %j", (text, message, options) => {
  expect(() => read(text, options)).toThrow(message);
});

describe.each([false, true])("the output of psql and mysql, with exact: %s", (exact) => {
  const psql = " order_no \n----------\n e1\n e2\n(2 rows)\n\n";
  const frame = "+----------+\n";
  const mysql = `${frame}| order_no |\n${frame}| e1       |\n| e2       |\n${frame}`;
  const twoColumns = " n | id \n---+----\n 1 | e1\n 2 | e2\n(2 rows)\n";

  test.each<[string, string, ListOptions?]>([
    ["psql", psql],
    ["psql without a footer", psql.replace("(2 rows)", "")],
    ["psql without a footer, in a script", psql.replace("(2 rows)", "\nTime: 0.4 ms\nCOMMIT")],
    ["psql with a column", twoColumns, id],
    ["psql in Korean", psql.replace("2 rows", "2개 행")],
    ["psql in a terminal", `SET\nshop=# select * from t;\n${psql}Time: 0.412 ms\nshop=# `],
    ["psql with a title", `Handled events\n${psql}`],
    ["psql -A", "order_no\ne1\ne2\n(2 rows)\n"],
    ["psql -A with quotes", 'body|id\n{"a":1}|e1\n|e2\n(2 rows)\n', id],
    ["psql with a frame", "┌────┐\n│ id │\n├────┤\n│ e1 │\n│ e2 │\n└────┘\n(2 rows)\n"],
    ["psql with a double line", " id \n════\n e1\n e2\n(2 rows)\n"],
    ["mysql from a web page", `${mysql}2 rows in set\n`.replaceAll(" ", "\u{a0}")],
    ["three queries", " a \n---\n e1\n(1 row)\n\n b \n---\n(0 rows)\n\n c \n---\n e2\n(1 row)\n"],
    ["mysql", `mysql> select 1;\n${mysql}2 rows in set, 1 warning (0.00 sec)\n\nmysql> exit\nBye`],
    ["mysql --table", mysql],
    ["mysql --table, twice", `${mysql}${mysql}Bye\n`],
    ["mysql without a header", `${frame}| e1 |\n| e2 |\n${frame}`],
    ["Markdown", "| id |\n|----|\n| e1 |\n| e2 |\n"],
    ["mysql with a comma in the header", mysql.replace("order_no", "f(a, b) ")],
  ])("reads %s", (_, text, options) => {
    expect(read(text, { ...options, exact })).toEqual(["e1", "e2"]);
  });

  test.each<[string, string, ListOptions?]>([
    [
      psql.replace(" e1\n", ""),
      'ids:4: the footer says "(2 rows)", but the table has 1. The list is cut',
    ],
    [psql.replace(" e1\n", " e+\n 1\n"), "but the table has 3. A value has a line break"],
    [twoColumns.replace("2 rows", "3 rows"), "but the table has 2", id],
    [" e1\n e2\n(2 rows)\n", "ids:3: the footer says"],
    [`${mysql}3 rows in set (0.00 sec)`, 'ids:7: the footer says "3 rows in set'],
    [psql + psql.replace("(2 rows)", ""), "ids:10: the last table ends without a footer"],
    [mysql.slice(0, -frame.length), "ids:5: the table has no last border"],
    [`| e1 |\n| e2 |\n${frame}`, 'ids:1: "| e1 |" is not in a whole table'],
    [`${psql}e3\n`, 'ids:7: "e3" is not in a whole table'],
    [`e0\n${psql}`, 'ids:1: "e0" is not in a whole table'],
    [`${psql}ERROR:  canceling statement\n`, "ids:7: the query has failed"],
    [" id \n----\n(0 rows)\n", "ids has no ids"],
    ["| id |\n|----|\n| e1 |\n| id |\n|----|\n", 'ids:5: "|----|" is not in a whole table'],
    ["─[ RECORD 1 ]──\nid │ e1\n", "ids:1: this is psql's expanded display"],
    [`${mysql}\u001b[1m2 rows in set`, "ids:7: this line has a terminal's codes"],
    ["Empty set (0.00 sec)\n", "ids has no ids"],
    [twoColumns, 'ids:1: this line has several columns: "n", "id"'],
    ["event_id,note\ne1,a\ne2,b\n", "--column"],
    ["e1\ne2\nTime: 0.412 ms\n", 'ids:3: "Time: 0.412 ms" is a line of psql or mysql'],
    ["id\ne1\n(1 row)\nid\ne2\n", 'ids:3: "(1 row)" is a line of psql or mysql', id],
    ["-[ RECORD 1 ]\nid | e1\n", "ids:1: this is psql's expanded display"],
    ["****** 1. row ******\nid: e1\n1 row in set", "ids:1: this is mysql's vertical display"],
  ])("refuses %j", (text, message, options) => {
    expect(() => read(text, { ...options, exact })).toThrow(message);
  });

  test("refuses a framed table that is cut off at any character before its end", () => {
    // From the first row on, until the last border is known as such.
    for (let length = mysql.indexOf("e1"); length < mysql.length - 9; length++)
      expect(() => read(mysql.slice(0, length), { exact }), `${length}`).toThrow();
  });
});

test("--exact refuses padded ids below a header", () => {
  expect(() => read("id\ne1  \ne22 \n", { exact: true })).toThrow('ids:2: "e1  " is padded');
});

test("following the advice to add --exact gives the ids, or a refusal", () => {
  const psql = '  event_id  \n------------\n ORD-1\n ORD-2 B\n a|b,"c\n(3 rows)\n\n';
  expect(() => read(psql)).toThrow(/^ids:4: .* add --exact/);
  expect(read(psql, { exact: true })).toEqual(["ORD-1", "ORD-2 B", 'a|b,"c']);
  for (const [text, cause] of [
    [" ORD-1\n ORD-2 B\n", 'ids:1: " ORD-1" is padded'],
    ["ORD-1  \nORD-2 B\n", 'ids:1: "ORD-1  " is padded'],
    ["id|ORD-1\n\nid|ORD-2\n", "ids:1: this is psql's expanded display"],
  ] as const) {
    expect(() => read(text)).toThrow("add --exact");
    expect(() => read(text, { exact: true })).toThrow(cause);
  }
});

test.each<[string, ListOptions?]>([
  ['ORD-1\n"ORD-2, B"\n'],
  ["auth0|1\nORD-2 \n"],
  ["n\tid\n1\te1  \n2\te 2", id],
])("the advice to add --exact says which other id it would change: %j", (text, options) => {
  expect(() => read(text, options)).toThrow(/add --exact\. But .* as on line 2\./);
});
