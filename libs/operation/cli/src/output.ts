/** Where commands write. */
export interface Output {
  /** @param done is called when the text has left, or with the reason why it cannot */
  write(text: string, done?: (error?: Error | null) => void): void;
  readonly isTTY?: boolean;
  /** The width of a terminal. */
  readonly columns?: number;
}

/** Prints a result as JSON for programs, or as text for people. */
export type Print = (value: unknown, describe: () => string) => void;

export function printer(output: Output, { json = false }: { readonly json?: boolean }): Print {
  return (value, describe) =>
    output.write(`${json ? JSON.stringify(value, null, 2) : describe()}\n`);
}

/** Aligns columns. The first row is the heading. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, i) =>
    Math.max(...rows.map((row) => (row[i] ?? '').length)),
  );
  const padded = (cell: string, i: number) => cell.padEnd(widths[i] ?? 0);
  return rows.map((row) => row.map(padded).join('  ').trimEnd()).join('\n');
}

/** Such as `1.5 MiB`. A dash stands for an unknown size. */
export function sizeText(bytes: number | null): string {
  return bytes === null ? '-' : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
