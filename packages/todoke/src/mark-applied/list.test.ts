import { expect, test } from "vitest";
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
  const lines = ["id", "auth0|1", "a, b ", "1.5E+15", "1000000000000000000"];
  expect(read(lines.join("\r\n"), { exact: true })).toEqual(lines);
  expect(read("id,n\na b,1", { column: "id", exact: true })).toEqual(["a b"]);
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
  ['{"Items":[{"id":"e1"}],"NextToken":"x"}', "ids:1: the last page has NextToken", id],
])("refuses %j", (text, message, options) => {
  expect(() => read(text, options)).toThrow(message);
});
