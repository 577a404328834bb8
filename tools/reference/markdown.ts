export const code = (text: string) => `\`${text}\``;

/** Keeps Markdown from reading a plain sentence as emphasis or HTML. */
export const plain = (text: string) => text.replaceAll(/[*<]/g, '\\$&');

export function table(heads: string[], rows: string[][]) {
  const line = (cells: string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [heads, heads.map(() => '---'), ...rows].map(line).join('\n');
}

export const section = (title: string, ...blocks: string[]) =>
  [`## ${title}`, ...blocks].join('\n\n');
