// cli/output/table.ts: text in columns. The first column is aligned to the left, the others to the right.

/** The lines of a table. Every row has as many cells as the head. */
export function tableLines(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const widths = columnWidths([head, ...rows]);
  return [head, ...rows].map((row) => tableLine(row, widths));
}

/** The width that each column needs, for a table that is printed row by row. */
export function columnWidths(rows: readonly (readonly string[])[]): number[] {
  const [first = []] = rows;
  return first.map((_, column) => Math.max(...rows.map((row) => (row[column] ?? '').length)));
}

/** One line of a table. */
export function tableLine(row: readonly string[], widths: readonly number[]): string {
  return row
    .map((cell, column) => (column === 0 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)))
    .join('  ')
    .trimEnd();
}
