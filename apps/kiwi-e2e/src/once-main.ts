import { parseArgs } from 'node:util';
import { killChildren } from '@kiwi/test-cluster';
import { exitAtSignals, programArguments, wholeNumber } from './harness/command-line.ts';
import { soakOnce } from './once/once-soak.ts';

/** The ONCE soak: `nx run kiwi-e2e:once -- [--increments=100000] [--kills=20]`. */
const { values } = parseArgs({
  args: programArguments(),
  options: {
    increments: { type: 'string', default: '100000' },
    kills: { type: 'string', default: '20' },
  },
});
process.on('exit', () => void killChildren());
exitAtSignals();

const increments = wholeNumber('increments', values.increments);
const kills = wholeNumber('kills', values.kills);
process.exit((await soakOnce({ increments, kills }, (line) => console.log(line))) ? 0 : 1);
