import { at } from '../../common/lists.ts';

/** Renders Markdown with aligned columns for reading in a terminal. */
export function renderTable(rows: string[][]) {
  const head = at(rows, 0);
  const widths = head.map((_, i) => Math.max(...rows.map((row) => at(row, i).length)));
  const line = (row: string[]) =>
    `| ${row.map((text, i) => text.padEnd(at(widths, i))).join(' | ')} |\n`;
  const rule = `| ${widths.map((width) => '-'.repeat(width)).join(' | ')} |\n`;
  return line(head) + rule + rows.slice(1).map(line).join('');
}
