export type Cell = string | number | boolean | null | undefined;

/** The header of each column, and how to read its cell. */
export type Columns<Row> = Record<string, (row: Row) => Cell>;

/** Where a spreadsheet could see the start of a formula. Some locales split cells at semicolons despite the quotes. */
const FORMULA = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;

function cellText(cell: Cell): string {
  if (typeof cell !== 'string') return String(cell ?? '');
  return `"${cell.replace(FORMULA, "$1'").replaceAll('"', '""')}"`;
}

/** RFC 4180 in which no text runs as a formula. Without the byte order mark, Excel does not read it as UTF-8. */
export function csv<Row>(columns: Columns<Row>, rows: readonly Row[]): string {
  const cells = Object.values(columns);
  const lines = rows.map((row) => cells.map((cell) => cellText(cell(row))).join(','));
  return `\uFEFF${[Object.keys(columns).join(','), ...lines].join('\r\n')}\r\n`;
}
