import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Backend } from "./run.ts";

/** The databases stay in the folder. */
export const createSqliteBackend = (folder: string): Backend => ({
  async create(name) {
    const file = join(folder, `${name}.db`);
    const open = () => new DatabaseSync(file, { timeout: 0 });
    using database = open();
    database.exec(
      "CREATE TABLE processed (event_id TEXT PRIMARY KEY); CREATE TABLE effects (event_id TEXT, amount INTEGER)",
    );
    return {
      database: { kind: "sqlite", file },
      async counts() {
        using reader = open();
        const queryNumber = (sql: string) => Number(reader.prepare(sql).get()?.n);
        const processed = queryNumber("SELECT COUNT(*) AS n FROM processed");
        const effects = queryNumber("SELECT COALESCE(SUM(amount), 0) AS n FROM effects");
        return [processed, effects];
      },
    };
  },
  conflict: () => {},
  stop: async () => {},
});
