import { parseArgs } from 'node:util';
import { largeSearches, mutantSearches, smallSearches } from './model/searches.ts';
import { search } from './model/spin.ts';

/**
 * The model command: `nx run simulation:model`. Add `-- --large` for the bounds of the soak,
 * `--only=NAME` for the searches whose name contains NAME, or `--trace` for the mutants' steps.
 */
const { values } = parseArgs({
  args: process.argv.slice(2).filter((argument) => argument !== '--'),
  options: {
    large: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    trace: { type: 'boolean', default: false },
  },
});
const all = values.large ? largeSearches : [...smallSearches, ...mutantSearches];
const searches = all.filter(({ name }) => name.includes(values.only));
let failed = 0;
for (const one of searches) {
  const startMs = performance.now();
  const { violated, states, trace } = await search(one);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const isExpected = violated === one.expected;
  if (!isExpected) failed += 1;
  const result = `violated=${violated ?? 'nothing'} states=${states} seconds=${seconds}`;
  console.log(`${isExpected ? 'ok    ' : 'FAILED'} ${one.name} ${result}`);
  if (values.trace || !isExpected) for (const step of trace) console.log(step);
}
console.log(`searches=${searches.length} failed=${failed}`);
process.exitCode = failed === 0 && searches.length > 0 ? 0 : 1;
