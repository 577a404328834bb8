import { expect, it } from '@jest/globals';
import { soak } from '../soak.ts';

it('a queue and search keep their promises through a pause and a partition of two shards', async () => {
  const args =
    '--workloads=queues,search --queues=plain --faults=pause,partition --rounds=2 --shards=2 --seed=1';
  expect(await soak(args.split(' '))).toMatchObject({ pause: 1, partition: 1 });
});
