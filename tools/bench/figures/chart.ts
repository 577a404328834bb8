import { grouped } from '../common/program.ts';

const width = 720;
const right = 640;
const top = 44;
const barHeight = 12;
const gap = 10;
/** These colours are legible on a light and on a dark page. */
const grey = '#7d8590';
export const colours = { green: '#3f9d4f', lightGreen: '#9bcf8f', red: '#d1493f', blue: '#6a8fc7' };

/**
 * Draws the values of each group. Each has its own scale, because they differ by a hundred times.
 *
 * @param chart `series` are pairs of name and colour, and `groups` have a `label` and `values`
 */
export function renderChart({ title, caption, series, groups, labelWidth: left = 130 }) {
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

function renderGroup({ label, values }, series, left, y) {
  const bars = values.flatMap((value, i) => {
    if (value === 0) return [];
    const length = Math.max(1, Math.round(((right - left) * value) / Math.max(...values)));
    const at = y + i * barHeight;
    return bar(left, at, length, series[i][1]) + text(left + length + 5, at + 9, grouped(value));
  });
  return [text(0, y + (series.length * barHeight) / 2 + 2, label, ' font-size="13"'), ...bars];
}

function bar(x, y, length, colour) {
  return `<rect x="${x}" y="${y}" width="${length}" height="${barHeight - 2}" fill="${colour}"/>`;
}

function text(x, y, content, attributes = '') {
  return `<text x="${x}" y="${y}"${attributes}>${content}</text>`;
}
