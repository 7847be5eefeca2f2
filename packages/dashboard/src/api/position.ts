/** Which page of a list to read. The first page has none of these. */
export interface Position {
  readonly cursor?: string;
  /** Narrows the list to these times. Both ends are included. */
  readonly period?: { readonly from: string; readonly to: string };
}

export const isFirstPage = ({ cursor, period }: Position): boolean => !cursor && !period;
