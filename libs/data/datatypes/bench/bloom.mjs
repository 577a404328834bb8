// Measures the rate of false positives of full Bloom filters, their size and their speed:
// `npm run bench -- library datatypes`. Prints a Markdown table.
import { BloomFilter, newBloomLayout } from '../dist/index.js';

/** Rate, capacity, expansion and items. An expansion of 0 means that the filter does not scale. */
const cases = [
  [0.1, 100_000, 0, 100_000],
  [0.01, 100_000, 0, 100_000],
  [0.0001, 100, 0, 100],
  [0.01, 100, 2, 409_500],
  [0.001, 1000, 2, 255_000],
  [0.01, 100, 1, 10_000],
];
/** The look-ups would give this many false positives at the requested rate. */
const expected = 1000;

console.log(
  '| Rate | Capacity | Expansion | Items | Layers | Measured | Bytes per item | Look-up |',
);
console.log('| --: | --: | --: | --: | --: | --: | --: | --: |');
for (const [rate, capacity, expansion, items] of cases) {
  const filter = new BloomFilter(newBloomLayout(capacity, rate, expansion));
  for (let i = 0; i < items; i++) filter.add(`item ${i}`);
  const lookUps = expected / rate;
  const before = process.cpuUsage();
  let found = 0;
  for (let i = 0; i < lookUps; i++) if (filter.has(`other ${i}`)) found++;
  const { user, system } = process.cpuUsage(before);
  const cells = [
    ...[rate, capacity, expansion || 'none', items, filter.layers.length],
    (found / lookUps).toPrecision(2),
    (filter.length / items).toFixed(1),
    `${((user + system) / lookUps).toFixed(1)} µs`,
  ];
  console.log(`| ${cells.join(' | ')} |`);
}
