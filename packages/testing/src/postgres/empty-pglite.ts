// Creating a PGlite database takes seconds, so tests start from a copy of an empty one.
import { mkdirSync, openAsBlob, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type EmbeddedPostgres, servePglite } from "@todoke/local/engines/pglite";
import { createOnce } from "../cache.ts";
import { shell } from "../shell.ts";

/** @returns the path of an archive with its files */
async function saveEmptyDatabase(): Promise<string> {
  const folder = await createOnce(
    "pglite",
    [readFileSync(import.meta.filename, "utf8")],
    async (emptyFolder) => {
      const { PGlite } = await import("@electric-sql/pglite");
      await using pglite = await PGlite.create();
      writeFileSync(
        join(emptyFolder, "data.tar"),
        await (await pglite.dumpDataDir("none")).bytes(),
      );
    },
  );
  return join(folder, "data.tar");
}

/** Starts a copy of the empty database, with its data in memory. */
export async function startEmptyPglite(): Promise<EmbeddedPostgres> {
  const { PGlite } = await import("@electric-sql/pglite");
  const loadDataDir = await openAsBlob(await saveEmptyDatabase());
  return servePglite(await PGlite.create({ loadDataDir }));
}

/** For a state folder, in which `todoke start` would otherwise create the database. */
export async function copyEmptyPglite(directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await shell(directory, `tar xf "${await saveEmptyDatabase()}"`);
}
