import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { freePorts } from '../harness/free-ports.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { EmptyProject, pack } from './empty-project.ts';

const manifest = JSON.parse(
  readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8'),
) as { version: string; dependencies: Record<string, string> };
const program = 'node_modules/kiwi/dist/kiwi.js';

describe('the package kiwi, installed from its tarball in an empty project', () => {
  let project: EmptyProject;
  beforeAll(async () => {
    project = await EmptyProject.create();
    await project.install(pack(['kiwi'], project.folder), Object.keys(manifest.dependencies));
  }, 180_000);
  afterAll(() => project.remove());

  it('needs no package of this repository, and has its commands', async () => {
    const installed = await project.files('node_modules');
    expect(installed).not.toContain('@kiwi');
    const commands = await project.files('node_modules/.bin');
    expect(commands).toEqual(expect.arrayContaining(['kiwi', 'kiwi-server']));
    expect(project.node(program, '--version').trim()).toBe(`kiwi ${manifest.version}`);
  });

  it('serves clients, runs scripts, and shows its status', async () => {
    const [port = 0] = await freePorts(1);
    const server = project.start(program, ['serve', `--port=${port}`, '--data-dir=./data']);
    let output = '';
    server.stdout.on('data', (chunk: Buffer) => void (output += chunk.toString()));
    await waitUntil(
      () => output,
      () => output.includes('Connect:'),
    );

    const client = await RespClient.connect({ port });
    expect(plainReply(await client.command('SET', 'greeting', 'hello'))).toBe('OK');
    const script = "return redis.call('GET', KEYS[1])";
    expect(plainReply(await client.command('EVAL', script, '1', 'greeting'))).toBe('hello');
    await client.close();

    for (const path of ['/', '/console/style.css', '/console/live/verdict.js']) {
      const url = `http://127.0.0.1:${port}${path}`;
      const response = await fetch(url, { headers: { accept: 'text/html' } });
      expect([path, response.status]).toEqual([path, 200]);
      expect(response.headers.get('content-type')).toMatch(/^text\/(html|css|javascript)/);
    }

    const status = project.node(program, 'status', '--json', '--address', `127.0.0.1:${port}`);
    expect(JSON.parse(status)).toMatchObject({ mode: 'standalone', members: [{ state: 'ready' }] });
    const ended = new Promise((resolve) => server.once('exit', resolve));
    server.kill('SIGTERM');
    expect(await ended).toBe(0);
  }, 60_000);
});
