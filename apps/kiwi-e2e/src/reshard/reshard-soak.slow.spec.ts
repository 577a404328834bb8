import { expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { bullmq } from '../queues/kinds/bullmq.ts';
import { allPushers } from './pushers.ts';
import { soakResharding } from './reshard-soak.ts';

// The environment of RQ has redis-py.
needs(it, 'rq')(
  'a cluster without shards gets two while a machine is killed, and no client loses or repeats anything',
  async () => {
    const story: string[] = [];
    // The soak has the other libraries, and shrinks too.
    const pushers = allPushers.filter(({ name }) => name !== 'go-redis');
    const options = { shards: [2], kills: 1, keys: 20_000, pushers, queues: [bullmq] };
    const hasPassed = await soakResharding(options, (line) => story.push(line));
    expect({ hasPassed, story }).toEqual({ hasPassed: true, story });
  },
  600_000,
);
