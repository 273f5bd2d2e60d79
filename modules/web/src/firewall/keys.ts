/** Keys for a table, by position: a file that was edited by hand may repeat a name. */
export function keysOf<Row>(rows: Row[] = []): (row: Row) => string {
  const positions = new Map(rows.map((row, index) => [row, index]));
  return row => String(positions.get(row));
}
