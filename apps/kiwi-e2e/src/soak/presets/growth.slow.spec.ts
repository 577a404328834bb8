import { rm } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { soak } from '../soak.ts';

it('a node that leaks for each connection fails with the measures that have grown, and no other', async () => {
  const lines: string[] = [];
  const args = ['--preset=growth', '--nodes=1', '--planted-leak', '--seed=1'];
  const error = await soak(args, (line) => lines.push(line)).catch(String);
  const kept = /logs are in (.*)/.exec(lines.join('\n'))?.[1];
  if (kept !== undefined) await rm(kept, { recursive: true });
  // The CPU time of a restart changes with the speed of the host, so only the soak compares it.
  const measures = String(error)
    .match(/\w+(?= of node 1 has grown)/g)
    ?.filter((measure) => measure !== 'restart' || inSoak(true, false));
  expect(measures?.toSorted() ?? error).toEqual(['descriptors', 'heap']);
});
