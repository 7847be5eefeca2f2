import type { JSX } from "@solidjs/web";
import { createSignal, onCleanup, Show } from "solid-js";
import { now } from "../api/client.ts";
import { type Cell, toCsv } from "../text/csv.ts";
import { number, t } from "../text/text.ts";
import { Button } from "./button.tsx";
import { ProblemNote } from "./loaded.tsx";

/**
 * Saves a whole list as CSV. The browser reads the list page by page, so Lambda's limit on the size
 * of a response does not apply, and the file holds only what the API shows to this role. If a page
 * fails, no file is saved. A second press cancels the export.
 */
export function ExportButton<const Column extends string>(props: {
  /** Part of the file's name. */
  name: string;
  columns: readonly Column[];
  load: (
    cursor: string | undefined,
    signal: AbortSignal,
  ) => Promise<{
    readonly items: readonly { readonly [Name in NoInfer<Column>]?: Cell }[];
    readonly next_cursor?: string | undefined;
  }>;
}): JSX.Element {
  /** Undefined unless an export is running. */
  const [rowsRead, setRowsRead] = createSignal<number>();
  const [error, setError] = createSignal<unknown>();
  let controller = new AbortController();
  onCleanup(() => controller.abort());

  async function exportList(): Promise<void> {
    controller = new AbortController();
    const { signal } = controller;
    const { name, columns, load } = props;
    const rows: Cell[][] = [];
    setError(undefined);
    try {
      let cursor: string | undefined;
      do {
        setRowsRead(rows.length);
        const page = await load(cursor, signal);
        signal.throwIfAborted();
        for (const item of page.items) rows.push(columns.map((column) => item[column]));
        cursor = page.next_cursor;
      } while (cursor !== undefined);
      downloadCsv(name, toCsv([columns, ...rows]));
    } catch (thrown) {
      if (!signal.aborted) setError(thrown);
    } finally {
      setRowsRead(undefined);
    }
  }

  const label = () => {
    const count = rowsRead();
    if (count !== undefined) return t().common.cancelExport(number(count));
    return <span class="export-label">{t().common.exportCsv}</span>;
  };
  return (
    <>
      <Button
        icon="download"
        look="quiet"
        small
        onPress={() => (rowsRead() === undefined ? void exportList() : controller.abort())}
      >
        {label()}
      </Button>
      <Show when={error()}>
        <ProblemNote error={error()} onRetry={() => void exportList()} />
      </Show>
    </>
  );
}

function downloadCsv(name: string, csv: string): void {
  const time = new Date(now()).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const link = document.createElement("a");
  link.download = `todoke-${name}-${time}.csv`;
  link.href = URL.createObjectURL(new Blob([csv], { type: "text/csv;charset=utf-8" }));
  link.click();
  // The browser reads the URL some time after the click.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
