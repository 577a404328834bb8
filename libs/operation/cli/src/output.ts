/** Where commands write. */
export interface Output {
  write(text: string): void;
}

/** Prints a result as JSON for programs, or as text for people. */
export function print(
  output: Output,
  isJson: boolean,
  value: unknown,
  describe: () => string,
): void {
  output.write(isJson ? `${JSON.stringify(value, null, 2)}\n` : `${describe()}\n`);
}

/** Aligns columns. The first row is the heading. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, i) =>
    Math.max(...rows.map((row) => (row[i] ?? '').length)),
  );
  return rows
    .map((row) =>
      row
        .map((cell, i) => cell.padEnd(widths[i] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}
