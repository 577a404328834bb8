import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { runProgram } from '@kiwi/test-cluster';
import { root } from './repository-files.ts';

const election = 'src/core/election.spec.ts';

it.each([
  ['.', `libs/raft/raft-core/${election}`],
  ['libs/raft/raft-core', election],
  // This one loads most libraries, and a package that comes only as an ES module.
  ['libs/redis/redis-server', 'src/commands/acl/databases.spec.ts'],
])('in %s, `npx jest %s` needs no flag or variable', async (folder, spec) => {
  const env = { NODE_OPTIONS: undefined, TEST_TIER: undefined, FORCE_COLOR: '0' };
  const options = { cwd: join(root, folder), env, timeoutMs: 170_000 };
  expect(await runProgram('npx', ['jest', spec], options)).toEqual({
    code: 0,
    output: expect.stringContaining('Test Suites: 1 passed, 1 total'),
  });
});
