import { parseArgs } from 'node:util';
import { wholeNumber } from '../harness/whole-number.ts';
import { allKinds } from './kinds/all-kinds.ts';
import type { QueueKind } from './queue-kind.ts';
import type { SoakOptions } from './queue-soak.ts';

const allNames = allKinds.map(({ name }) => name).join(',');

export function parseSoakOptions(argv: readonly string[]): SoakOptions {
  const { values } = parseArgs({
    // `nx run kiwi-e2e:queues -- --kills=9` may pass on the separator.
    args: argv.filter((argument) => argument !== '--'),
    options: {
      queues: { type: 'string', default: allNames },
      kills: { type: 'string', default: '20' },
      shards: { type: 'string', default: '1' },
      keep: { type: 'boolean', default: false },
    },
  });
  return {
    kinds: [...new Set(values.queues.split(','))].map(kindNamed),
    kills: wholeNumber('kills', values.kills),
    shards: wholeNumber('shards', values.shards),
    keepsFiles: values.keep,
  };
}

function kindNamed(name: string): QueueKind {
  const kind = allKinds.find((one) => one.name === name);
  if (kind === undefined) throw new RangeError(`--queues takes some of ${allNames}, not "${name}"`);
  return kind;
}
