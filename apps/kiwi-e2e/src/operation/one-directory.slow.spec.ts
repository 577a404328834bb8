import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { startKiwi } from '@kiwi/kiwi-server/embedded';
import {
  freePorts,
  killChildren,
  runKiwi,
  serverProgram,
  startChild,
  waitUntil,
} from '@kiwi/test-cluster';

const locked = { code: 'KIWI_STORAGE_LOCKED' };
let parent = '';
let data = '';

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'kiwi-one-'));
  data = join(parent, 'data');
});
afterEach(async () => {
  await killChildren();
  rmSync(parent, { recursive: true, maxRetries: 5 });
});

async function optionsFor(dataDirectory: string) {
  const [port = 0] = await freePorts(1);
  return { dataDirectory, port };
}
const embed = async (directory: string) => startKiwi(await optionsFor(directory));

async function flagsFor(shards: number): Promise<string[]> {
  const [port] = await freePorts(1, shards);
  return ['serve', `--port=${port}`, `--shards=${shards}`, `--data-dir=${data}`];
}

it('keeps the directory of an embedded node after refused starts and a copy', async () => {
  const kiwi = await embed(data);
  try {
    symlinkSync(data, join(parent, 'link'));
    await expect(embed(data)).rejects.toMatchObject(locked);
    await expect(embed(join(parent, 'link'))).rejects.toMatchObject(locked);
    cpSync(data, join(parent, 'copy'), { recursive: true });
    expect((await runKiwi(...(await flagsFor(1)))).output).toContain('is open in another process');
    await (await embed(join(parent, 'copy'))).close();
  } finally {
    await kiwi.close();
  }
  await (await embed(data)).close();
});

it('refuses the directory of another thread, until that thread is terminated', async () => {
  const entry = new URL('../../../kiwi-server/dist/embedded/index.js', import.meta.url).href;
  const program = `const { parentPort, workerData: [entry, options] } = require('node:worker_threads');
    import(entry).then((kiwi) => kiwi.startKiwi(options)).then(() => parentPort.postMessage(0));`;
  const thread = new Worker(program, { eval: true, workerData: [entry, await optionsFor(data)] });
  try {
    await once(thread, 'message');
    await expect(embed(data)).rejects.toMatchObject(locked);
  } finally {
    await thread.terminate();
  }
  await (await embed(data)).close();
});

it('refuses a second supervisor before it changes the map, but not after a kill', async () => {
  async function serve(flags: readonly string[]) {
    const child = startChild(process.execPath, [serverProgram, ...flags], {});
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => void (output += chunk.toString()));
    await waitUntil(
      () => output,
      () => output.includes('shards listen'),
    );
    return async () => {
      child.kill('SIGKILL');
      await once(child, 'close');
    };
  }
  const machines = (): unknown =>
    JSON.parse(readFileSync(join(data, 'shards.json'), 'utf8')).map.machines;
  const flags = await flagsFor(2);
  const kill = await serve(flags);
  const before = machines();
  expect((await runKiwi(...(await flagsFor(2)))).output).toContain(`${data} is open in another`);
  expect(machines()).toEqual(before);
  await kill();
  await (
    await serve(flags)
  )();
});
