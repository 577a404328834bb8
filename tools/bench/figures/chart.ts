import { at } from '../../common/lists.ts';
import { grouped } from '../common/program.ts';

const width = 720;
const right = 640;
const top = 44;
const barHeight = 12;
const gap = 10;
/** These colours are legible on a light and on a dark page. */
const grey = '#7d8590';
export const colours = { green: '#3f9d4f', lightGreen: '#9bcf8f', red: '#d1493f', blue: '#6a8fc7' };

export type Series = [name: string, colour: string];

interface Group {
  label: string;
  values: number[];
}

interface Chart {
  title: string;
  caption: string;
  series: Series[];
  groups: Group[];
  labelWidth?: number;
}

/** Draws the values of each group. Each has its own scale, because they differ a hundredfold. */
export function renderChart({ title, caption, series, groups, labelWidth: left = 130 }: Chart) {
  const groupHeight = series.length * barHeight + gap;
  const height = top + groups.length * groupHeight;
  const legend = series.map(
    ([name, colour], i) =>
      bar(left + 135 * i, 22, 10, colour) + text(left + 135 * i + 15, 31, name),
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="11" fill="${grey}" role="img">
<title>${title}</title>
${text(left, 12, caption)}
${[...legend, ...groups.flatMap((group, i) => renderGroup(group, series, left, top + i * groupHeight))].join('\n')}
</svg>
`;
}

function renderGroup({ label, values }: Group, series: Series[], left: number, y: number) {
  const bars = values.flatMap((value, i) => {
    if (value === 0) return [];
    const length = Math.max(1, Math.round(((right - left) * value) / Math.max(...values)));
    const barY = y + i * barHeight;
    const [, colour] = at(series, i);
    return bar(left, barY, length, colour) + text(left + length + 5, barY + 9, grouped(value));
  });
  return [text(0, y + (series.length * barHeight) / 2 + 2, label, ' font-size="13"'), ...bars];
}

function bar(x: number, y: number, length: number, colour: string) {
  return `<rect x="${x}" y="${y}" width="${length}" height="${barHeight - 2}" fill="${colour}"/>`;
}

function text(x: number, y: number, content: string, attributes = '') {
  return `<text x="${x}" y="${y}"${attributes}>${content}</text>`;
}
