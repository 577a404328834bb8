export const code = (text) => `\`${text}\``;

/** Keeps Markdown from reading a plain sentence as emphasis or HTML. */
export const plain = (text) => text.replaceAll(/[*<]/g, '\\$&');

export function table(heads, rows) {
  const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [heads, heads.map(() => '---'), ...rows].map(line).join('\n');
}

export const section = (title, ...blocks) => [`## ${title}`, ...blocks].join('\n\n');
