import { parseArgs } from 'node:util';
import { soakAgent } from './agent/agent-soak.ts';
import { exitAtSignals, programArguments, wholeNumber } from './harness/command-line.ts';

/**
 * The agent soak: `nx run kiwi-e2e:agent -- [--kills=20] [--shards=4]`. Exits with status 1 if a
 * LangGraph program does not find what Kiwi has acknowledged to it.
 */
const { values } = parseArgs({
  args: programArguments(),
  options: { kills: { type: 'string', default: '20' }, shards: { type: 'string', default: '1' } },
});

// The soak kills its nodes at an exit, which a signal would skip.
exitAtSignals();

const [kills, shards] = [wholeNumber('kills', values.kills), wholeNumber('shards', values.shards)];
process.exit((await soakAgent({ kills, shards }, (line) => console.log(line))) ? 0 : 1);
