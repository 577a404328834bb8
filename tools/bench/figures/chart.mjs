import { grouped } from '../common/program.mjs';

const [width, left, longest, top] = [720, 130, 510, 44];
const [barHeight, gap] = [12, 10];
/** These colours are legible on a light and on a dark page. */
const grey = '#7d8590';
const series = [
  ['one', 'Kiwi', '#3f9d4f'],
  ['three', 'Kiwi, three nodes', '#9bcf8f'],
  ['redis', 'Redis', '#d1493f'],
  ['kvrocks', 'Kvrocks', '#6a8fc7'],
];
const groupHeight = series.length * barHeight + gap;

/** Draws the rates of each load. Each has its own scale, because they differ by a hundred times. */
export function renderChart(groups) {
  const height = top + groups.length * groupHeight;
  const legend = series.map(
    ([, name, colour], i) =>
      bar(left + 135 * i, 22, 10, colour) + text(left + 135 * i + 15, 31, name),
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="11" fill="${grey}" role="img">
<title>The speed of Kiwi beside Redis and Kvrocks</title>
${text(left, 12, 'Requests per second, with every write synced to disk before its reply')}
${[...legend, ...groups.flatMap((group, i) => renderGroup(group, top + i * groupHeight))].join('\n')}
</svg>
`;
}

function renderGroup(group, y) {
  const rates = series.map(([key]) => group[key]?.medians.rate ?? 0);
  const bars = rates.flatMap((rate, i) => {
    if (rate === 0) return [];
    const length = Math.max(1, Math.round((longest * rate) / Math.max(...rates)));
    const at = y + i * barHeight;
    return bar(left, at, length, series[i][2]) + text(left + length + 5, at + 9, grouped(rate));
  });
  return [text(0, y + 26, group.label, ' font-size="13"'), ...bars];
}

function bar(x, y, length, colour) {
  return `<rect x="${x}" y="${y}" width="${length}" height="${barHeight - 2}" fill="${colour}"/>`;
}

function text(x, y, content, attributes = '') {
  return `<text x="${x}" y="${y}"${attributes}>${content}</text>`;
}
