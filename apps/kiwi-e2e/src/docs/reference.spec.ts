import { expect, it } from '@jest/globals';
import { runProgram } from '@kiwi/test-cluster';
import { root } from './repository-files.ts';

it('docs/reference matches the source, and describes every log event', async () => {
  const args = ['tools/reference/main.ts', '--check'];
  const result = await runProgram(process.execPath, args, { cwd: root });
  expect(result).toEqual({ code: 0, output: '' });
});
