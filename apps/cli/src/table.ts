import { terminalText } from '@seatlog/runtime';

type Cell = string | number | null;

/** Formats a table as Kafka's tools do. `columns` maps each heading to its minimum width. null is printed as `-`. */
export function table(columns: Readonly<Record<string, number>>, rows: readonly (readonly Cell[])[]): string[] {
  const lines = [Object.keys(columns), ...rows.map((row) => row.map((cell) => terminalText(String(cell ?? '-'))))];
  const widths = Object.values(columns).map((minWidth, column) =>
    lines.reduce((width, cells) => Math.max(width, cells[column]?.length ?? 0), minWidth),
  );
  return lines.map((cells) =>
    cells
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join(' ')
      .trimEnd(),
  );
}
