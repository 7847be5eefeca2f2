import type { FiguresOfType, TypeFigures } from "@todoke/operations/contract";
import type { TypeClass } from "../../rows/type-class.tsx";

/** A row of the page Types, and of its CSV. Only a row that is not one of the app's types has a class. */
export type TypeRowFigures = FiguresOfType & TypeClass;

/** The key is the same in each poll. */
export const toRowKey = ({ event_type, type_is }: TypeRowFigures): string =>
  event_type === undefined ? `${type_is}` : `type ${event_type}`;

const NO_FIGURES = {
  recorded: 0,
  duplicates: 0,
  ignored: 0,
  ignored_by_wildcard: 0,
  dead_letters: 0,
  retrying: 0,
  undelivered: 0,
};

const hasFigures = (row: TypeRowFigures): boolean =>
  Object.entries(row).some(([name, value]) => name in NO_FIGURES && value !== 0);

/** The API's item without a type includes the other unknown types. Here they get their own row. */
export const toTypeRows = ({ items, other_unknown_types: others }: TypeFigures): TypeRowFigures[] =>
  items.flatMap((item): TypeRowFigures[] => {
    if (item.event_type !== undefined)
      return [{ ...item, type_is: item.is_unknown ? "unknown" : undefined }];
    const dead_letters = item.dead_letters - (others?.dead_letters ?? 0);
    const rows: TypeRowFigures[] = [
      { ...NO_FIGURES, ...others, type_is: "unknown" },
      { ...item, dead_letters, type_is: "missing" },
    ];
    return rows.filter(hasFigures);
  });
