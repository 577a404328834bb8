import { createHash } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { AgentRecord } from './agent-record.ts';

const digest = createHash('sha256').update('1').digest('hex');
const whole = { event: 'resumed', count: 1, digest, checkpoints: ['a'], memories: [1] } as const;

it.each([
  [{}, []],
  [{ count: 0, digest: '' }, ['run 1: it resumed at step 0, and step 1 was acknowledged last']],
  [{ digest: 'other' }, ['run 1: its state is not that of step 1']],
  [{ checkpoints: [] }, ['run 1: its history lacks the checkpoint a']],
  [{ memories: [2] }, ['run 1: its store lacks the memory of step 1']],
])('a run that resumes with %j has the faults %j', (change, faults) => {
  const record = new AgentRecord();
  record.add({ event: 'remembered', count: 1 });
  record.add({ event: 'saved', id: 'a', count: 1 });
  record.add({ ...whole, ...change });
  expect(record.faults).toEqual(faults);
});
