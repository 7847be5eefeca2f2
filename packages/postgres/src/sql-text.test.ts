import { expect, test } from "vitest";
import { isWrite, readEffects } from "./sql-text.ts";

test.each([
  "COMMIT",
  "end work",
  "abort",
  "rollback and chain",
  "-- month's end\nbegin; delete from t; commit;",
  "/* a /* b */ ' */ commit",
  "select 'c:\\'; rollback",
  "select $1, a$b$; commit; select a$b$",
  "prepare transaction 'x'",
])("%j ends the transaction", (text) => {
  expect(readEffects(text).endsTransaction).toBe(true);
});

test.each([
  "rollback to s1",
  "rollback work to savepoint s1",
  "select 'it''s; commit'",
  "select E'\\'; commit'",
  'select 1 as "; commit"',
  "select 1 -- ; commit",
  "/* /* */ ; commit */ select 1",
  "do $x$ begin perform $$a$$; end $x$",
  "select case when true then 1 end",
  "create function f() returns int begin atomic select 1; end",
])("%j does not end it", (text) => {
  expect(readEffects(text).endsTransaction).toBe(false);
});

test.each([
  ["SET Shop.Branch = 'a'; set session role clerk", [], ["shop.branch", "role"]],
  ['set "shop"."branch" to 1; reset time zone', [], ["shop.branch", "timezone"]],
  ["set local role clerk; set constraints all deferred; update t set a = 1", [], []],
  ["select set_config('a.b', concat('x', true), false)", [], ["a.b"]],
  ["select set_config($1::text, $2, $3)", ["a.b", "x", false], ["a.b"]],
  ["select set_config($1, $2, $3), set_config('c.d', '', TRUE)", ["a.b", "x", true], []],
  ["select set_config('a.' || name, '', false) from t", [], [undefined]],
])("the session settings of %j", (text, values, settings) => {
  expect(readEffects(text, values).settings).toEqual(settings);
});

test.each([
  ['create temporary table if not exists "Lines" (a int)', ['"Lines"']],
  ["select 1 into temp lines", ["lines"]],
  ["create temp table lines (a int) on commit drop", []],
  ["insert into temp values (1); create table temp (a int)", []],
])("the lasting temporary tables of %j", (text, tables) => {
  expect(readEffects(text).temporaryTables).toEqual(tables);
});

test.each([
  ["call close_day()", true],
  ["with old as (select 1) delete from t", true],
  ["with old as (select 'delete') table old", false],
  ["update set yen = 1", false],
  ["update skip locked", false],
  ["delete", false],
  ["-- monthly\n/* fee */ update t set a = 1", true],
  ['UPDATE "Balances" AS b SET yen = 1', true],
  ["with old as (select from t for update) table old", false],
])("whether %j is a write that must be sent", (text, expected) => {
  expect(isWrite(text)).toBe(expected);
});

test.each([
  ["select yen from wallets", "reads"],
  ["(table wallets)", "reads"],
  ["update t set a = 1; select 1", "changes reads"],
  ["update t set a = 1 from wallets returning wallets.yen", "changes reads"],
  ["delete from t returning *", "changes"],
  ["select set_config('a.b', $1, true)", ""],
  ["insert into t values ('select for update') on conflict (id) do update set a = 1", "changes"],
  ["update t set a = (select max(a) from t)", "reads changes"],
  [`select "for update", $$ for share $$, e'delete ' from t -- for update`, "reads"],
  ["select 1 from t FOR NO KEY UPDATE", "reads keepsLevel"],
  ["select pg_catalog.pg_try_advisory_xact_lock(1)", "reads keepsLevel"],
  ["select 1; lock table t", "reads keepsLevel"],
  ["do $$ begin null; end $$", "keepsLevel"],
  ["set transaction isolation level read committed", "keepsLevel"],
])("what %j shows about reads and locks", (text, expected) => {
  const { steps, keepsLevel } = readEffects(text);
  const found = [...steps.map((step) => `${step}s`), ...(keepsLevel ? ["keepsLevel"] : [])];
  expect(found.join(" ")).toBe(expected);
});
