import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runProgram } from '@kiwi/test-cluster';
import { root } from './repository-files.ts';

const election = 'src/core/election.spec.ts';

it.each([
  ['.', `libs/raft/raft-core/${election}`],
  ['libs/raft/raft-core', election],
])('in %s, an editor runs %s without a flag or variable', async (folder, spec) => {
  const env = { NODE_OPTIONS: undefined, TEST_TIER: undefined, FORCE_COLOR: '0' };
  const args = [join(root, 'node_modules/jest/bin/jest.js'), spec];
  expect(await runProgram(process.execPath, args, { cwd: join(root, folder), env })).toEqual({
    code: 0,
    output: expect.stringContaining('Test Suites: 1 passed, 1 total'),
  });
});
