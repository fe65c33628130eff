/** Renders tables. Rows are truncated to the terminal width. */
import { plain } from './plain-text';

export interface Column<T> {
  readonly title: string;
  /** The column is shown only with `-o wide`. */
  readonly wide?: true;
  readonly cell: (item: T) => string | number | null | undefined;
}

const GAP = '   ';

const shown = (value: string | number | null | undefined): string => {
  const text = plain(String(value ?? '')).trim();
  return text === '' ? '-' : text;
};

/** Truncates, because a wrapped line cannot be redrawn correctly. */
export const fit = (line: string, width: number): string =>
  line.length > width ? `${line.slice(0, Math.max(1, width - 1))}…` : line;

export function renderTable<T>(items: readonly T[], columns: readonly Column<T>[], width?: number): string {
  const rows = [columns.map((c) => c.title), ...items.map((item) => columns.map((c) => shown(c.cell(item))))];
  const widths = columns.map((_, at) => Math.max(...rows.map((row) => row[at]?.length ?? 0)));
  const line = (row: readonly string[]): string => {
    const text = row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join(GAP)
      .trimEnd();
    return width === undefined ? text : fit(text, width);
  };
  return rows.map((row) => `${line(row)}\n`).join('');
}
