import { expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import { allSlots } from '@kiwi/sharding';
import { heavyBytes } from '../moving/move-pause.ts';
import { surveySlots } from './slot-survey.ts';

it('estimates all slots at the size of the shard, also if most keys are tokens', async () => {
  const keyspace = new Keyspace();
  keyspace.databaseAt(0).put('list', 'x'.repeat(100));
  for (let i = 0; i < 1_000; i++) keyspace.tokensOf(0).put(`token ${i}`, 'reply');
  const request = { sets: [{ ranges: allSlots }], isExact: false };
  const { total, sizes } = await surveySlots(keyspace, request, heavyBytes, realClock);
  expect(sizes).toEqual([{ keys: 1_001, bytes: total.bytes }]);
});
