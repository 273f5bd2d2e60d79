// The columns of a list: sorting and export.

export interface Column<Row> {
  id: string;
  label: string;
  /** What the cell says; also what is exported. */
  text: (row: Row) => string;
  /** What to sort by, if not the text. */
  order?: (row: Row) => number | string;
  /** For numbers that are compared. */
  right?: boolean;
  /** Its text may have long words, which break anywhere. */
  breaks?: boolean;
  /** Shown only if the user chooses it. */
  optional?: boolean;
  /** Exported even while hidden, because the list shows it in another way. */
  exported?: boolean;
  /** Its text is not known for all rows, so it is neither sorted by nor exported. */
  partial?: boolean;
}

const collator = new Intl.Collator(undefined, { numeric: true });

export function sorted<Row>(rows: Row[], column: Column<Row> | undefined, descending: boolean): Row[] {
  if (!column) {
    return rows;
  }
  const compare = (a: number | string, b: number | string) =>
    typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b));
  return rows
    .map(row => ({ row, key: (column.order ?? column.text)(row) }))
    .sort((a, b) => (descending ? -1 : 1) * compare(a.key, b.key))
    .map(({ row }) => row);
}

/** A spreadsheet runs a cell that starts like a formula; the apostrophe keeps it text. */
const cell = (text: string) =>
  `"${text
    .replace(/^(?=\s*[=+\-@＝＋－＠]|[\t\r\n])/, "'")
    .replaceAll('\u00a0', ' ')
    .replaceAll('"', '""')}"`;

/** RFC 4180, with a byte order mark so that spreadsheets read it as UTF-8. */
export const csv = <Row>(rows: Row[], columns: Column<Row>[]) =>
  `\ufeff${[columns.map(column => column.label), ...rows.map(row => columns.map(column => column.text(row)))].map(line => `${line.map(cell).join(',')}\r\n`).join('')}`;
