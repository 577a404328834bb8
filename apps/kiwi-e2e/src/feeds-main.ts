import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { soakFeed } from './feeds/feed-soak.ts';
import {
  describeCounts,
  exitAtSignals,
  programArguments,
  wholeNumber,
} from './harness/command-line.ts';

/**
 * The feed soak: `nx run kiwi-e2e:feeds -- [--kills=50] [--shards=4]`. Exits with status 1 if a
 * reader has missed or repeated a record.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: { kills: { type: 'string', default: '50' }, shards: { type: 'string', default: '1' } },
});
exitAtSignals(killChildren);

const { counts, faults } = await soakFeed(
  { kills: wholeNumber('kills', values.kills), shards: wholeNumber('shards', values.shards) },
  (line) => console.log(line),
);
console.log(describeCounts({ ...counts, ...faults }));
process.exit(Object.values(faults).some((count) => count > 0) ? 1 : 0);
