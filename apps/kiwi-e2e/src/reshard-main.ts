import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { exitAtSignals, programArguments, wholeNumber } from './harness/command-line.ts';
import { allKinds } from './queues/queue-soak.ts';
import { allPushers } from './reshard/pushers.ts';
import { soakResharding } from './reshard/reshard-soak.ts';

/**
 * The reshard soak: `nx run kiwi-e2e:reshard -- [--shards=4,3,1] [--kills=2] [--keys=200000]`.
 * Exits with status 1 if a write, a record or a job is lost or repeated.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    shards: { type: 'string', default: '4,3,1' },
    kills: { type: 'string', default: '2' },
    keys: { type: 'string', default: '200000' },
  },
});
process.on('exit', () => void killChildren());
exitAtSignals();

const hasPassed = await soakResharding(
  {
    shards: values.shards.split(',').map((count) => wholeNumber('shards', count)),
    kills: wholeNumber('kills', values.kills),
    keys: wholeNumber('keys', values.keys),
    pushers: allPushers,
    queues: allKinds,
  },
  (line) => console.log(line),
);
process.exit(hasPassed ? 0 : 1);
