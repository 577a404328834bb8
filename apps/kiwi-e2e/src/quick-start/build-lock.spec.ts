import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { killChildren, startChild, waitUntil } from '@kiwi/test-cluster';

const lock = new URL('../../../../tools/package/build-lock.ts', import.meta.url).href;

/** Stands in for a build that never ends. */
function build(file: string) {
  const program = `(await import('${lock}')).lockUntilExit(process.argv[1]);
    gc();
    console.error('Building.');
    setInterval(() => undefined, 1000);`;
  const args = ['--expose-gc', '--input-type=module', '--eval', program, file];
  const child = startChild(process.execPath, args, { env: { ...process.env, NODE_OPTIONS: '' } });
  const state = { child, output: '' };
  child.stderr.on('data', (chunk: Buffer) => (state.output += chunk.toString()));
  return state;
}

it('a build waits for another of its checkout, until that has ended in whatever way', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-build-'));
  try {
    const first = build(join(directory, 'lock'));
    await waitUntil('the first builds', () => first.output === 'Building.\n');
    const second = build(join(directory, 'lock'));
    await waitUntil('the second speaks', () => second.output !== '');
    expect(second.output).toBe('Waiting for another build of this checkout.\n');
    first.child.kill('SIGKILL');
    await waitUntil('the second builds', () => second.output.endsWith('Building.\n'));
  } finally {
    await killChildren();
    await rm(directory, { recursive: true });
  }
});
