import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { freePorts, waitUntil } from '@kiwi/test-cluster';
import { EmptyProject, firstExample, pack, root } from './empty-project.ts';

const manifest = JSON.parse(
  readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8'),
) as { version: string; engines: { node: string }; dependencies: Record<string, string> };
const program = 'node_modules/kiwi/dist/kiwi.js';

let project: EmptyProject;
beforeAll(async () => {
  project = await EmptyProject.create();
  const ofOthers = [...Object.keys(manifest.dependencies), 'ioredis', 'vitest'];
  await project.install(pack(['kiwi'], project.folder), ofOthers);
});
afterAll(() => project.remove());

const fileOfRepository = (path: string): string => readFileSync(join(root, path), 'utf8');

describe('the package kiwi, installed from its tarball in an empty project', () => {
  it('needs no package of this repository, and has its command', async () => {
    const installed = await project.files('node_modules');
    expect(installed).not.toContain('@kiwi');
    const commands = await project.files('node_modules/.bin');
    expect(commands).toContain('kiwi');
    expect(project.node(program, '--version').trim()).toBe(`kiwi ${manifest.version}`);
  });

  it("has Kiwi's license, that of Lua, and that of each package in its code", async () => {
    expect(await project.read('node_modules/kiwi/LICENSE')).toBe(fileOfRepository('LICENSE'));
    const dist = join(project.folder, 'node_modules/kiwi/dist');
    // The bundler names each file in a comment before its code.
    const folders = readdirSync(dist, { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.c?js$/.test(file))
      .map((file) => readFileSync(join(dist, file), 'utf8'))
      .flatMap((code) => code.match(/(?<=^ *\/\/ )\S*node_modules\/(@[^/]+\/)?[^/]+/gm) ?? []);
    expect(folders).toContain('node_modules/fastify');
    expect(folders.filter((folder) => /@aws-sdk|@smithy/.test(folder))).toEqual([]);
    const titles = [...new Set(folders)].map((folder) => {
      const { name, version } = JSON.parse(fileOfRepository(`${folder}/package.json`));
      return `${name} ${version} `;
    });
    const sections = readFileSync(join(dist, 'third-party-licenses.txt'), 'utf8').split('\n==== ');
    const terms =
      /Permission (is hereby granted|to use)|Redistribution and use|Apache License|Anyone is free to copy/;
    const textOf = (title: string) => sections.find((text) => text.startsWith(title)) ?? '';
    expect(titles.filter((title) => !terms.test(textOf(title)))).toEqual([]);
    expect(textOf('@aws-sdk/client-s3 ')).toMatch(terms);
    expect(textOf('Lua 5.1 ')).toMatch(/Lua\.org, PUC-Rio\.\s+Permission is hereby granted/);
  });

  it('loads the AWS SDK only for an s3:// target', async () => {
    const report = `const isSdk = (file) => /@aws-sdk|@smithy/.test(file);
      process.on('exit', () => console.log('SDK:', Object.keys(require.cache).some(isSdk)));`;
    await project.write('report.cjs', report);
    const access = ['endpoint=http://127.0.0.1:1', 'access-key=id', 'secret-key=secret'];
    const check = (target: string) => {
      const flags = [...access, `target=${target}`].map((flag) => `--backup-${flag}`);
      return project.node('--require=./report.cjs', program, 'serve', '--check-config', ...flags);
    };
    expect(check('./backup')).toContain('SDK: false');
    expect(check('s3://bucket')).toContain('SDK: true');
  });

  it('serves clients, runs scripts, and shows its status', async () => {
    const [port = 0] = await freePorts(1);
    const server = project.startCommand('kiwi', ['serve', `--port=${port}`, '--data-dir=./data']);
    let output = '';
    server.stdout.on('data', (chunk: Buffer) => void (output += chunk.toString()));
    await waitUntil(
      () => output,
      () => output.includes('Connect:'),
    );

    // The command has tuned Node.js within its own process, whatever the version.
    if (process.platform === 'linux') {
      const ofProcess = (file: string) => readFileSync(`/proc/${server.pid}/${file}`, 'utf8');
      expect(ofProcess('cmdline')).toContain('--max-semi-space-size=8');
      expect(ofProcess('environ')).toContain('GLIBC_TUNABLES=glibc.malloc.hugetlb=1');
    }

    const client = await RespClient.connect({ port });
    expect(plainReply(await client.command('SET', 'greeting', 'hello'))).toBe('OK');
    const script = "return redis.call('GET', KEYS[1])";
    expect(plainReply(await client.command('EVAL', script, '1', 'greeting'))).toBe('hello');
    await client.close();
    // A flag of V8 that changed after the start would prevent this.
    await waitUntil('the next start finds compiled code', () =>
      project.files('node_modules/kiwi/dist/script/cache'),
    );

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
  });
});

describe('Kiwi inside a program of that project', () => {
  it('runs the first example of its page, prints nothing, and lets the process end', async () => {
    await project.write('first.mjs', firstExample(fileOfRepository('docs/using/embedding.md')));
    expect(project.node('first.mjs')).toBe('hello\n');
  });

  it('neither changes its host nor takes settings from it', async () => {
    await project.write('host.cjs', fileOfRepository('apps/kiwi-e2e/src/package/host.cjs'));
    const host = project.start('host.cjs', ['--requirepass=of-the-host']);
    let output = '';
    for (const stream of [host.stdout, host.stderr]) stream.on('data', (text) => (output += text));
    const status = await new Promise((resolve) => host.once('close', resolve));
    expect({ output, status }).toEqual({ output: '', status: 0 });
  });

  it('passes the example for node:test', async () => {
    const name = 'failover.test.mjs';
    await project.write(name, fileOfRepository(`examples/testing/${name}`));
    expect(project.node('--test', '--test-reporter=tap', name)).toMatch(/^# pass 2$/m);
  });

  it('ends after SHUTDOWN, although nobody closes the node', () => {
    const code = `const { port } = await (await import('kiwi')).startKiwi();
      (await import('node:net')).connect(port, '127.0.0.1').resume().end('SHUTDOWN\\r\\n');`;
    expect(project.node('--input-type=module', '-e', code)).toBe('');
  });

  it('has types for ES modules and for CommonJS', async () => {
    const code = `import { startCluster, startKiwi } from 'kiwi';
import type { KiwiNode } from 'kiwi';
export const leader: Promise<KiwiNode> = startCluster({ nodes: 3 }).then((it) => it.leader());
// @ts-expect-error A port is a number.
void startKiwi({ port: '7379' });
`;
    for (const file of ['types.mts', 'types.cts']) await project.write(file, code);
    await expect(project.compile('types.mts', 'types.cts')).resolves.toBeUndefined();
  });
});

describe('on a Node.js older than its package allows', () => {
  const oldest = manifest.engines.node.replace('>=', '');
  const older = `${Number.parseInt(oldest, 10) - 1}.9.0`;
  const pretend = `Object.defineProperty(process.versions, 'node', { value: '${older}' });`;
  const problem = `Kiwi needs Node.js ${oldest} or newer, but this is Node.js ${older}.`;

  it('the command names the release that it needs', async () => {
    await project.write('older.cjs', pretend);
    expect(() => project.node('--require=./older.cjs', program, 'serve', '--help')).toThrow(
      `kiwi: ${problem}`,
    );
  });

  it.each(['startKiwi', 'startCluster'])('%s rejects with the same words', (name) => {
    const code = `${pretend}
      const { code, message } = await (await import('kiwi')).${name}().catch((error) => error);
      console.log(code, message);`;
    expect(project.node('--input-type=module', '-e', code)).toBe(
      `KIWI_PLATFORM_UNSUPPORTED ${problem}\n`,
    );
  });
});

describe('Kiwi keeps its own timers and clock', () => {
  const ways = { require: "() => require('kiwi')", import: "() => import('kiwi')" };
  const shared = './fake-timers.cjs';
  /** Jest and Vitest name their functions alike. */
  const timersOf = (tool: string) => `{
    fake: (now) => ${tool}.useFakeTimers({ now }),
    advance: (ms) => ${tool}.advanceTimersByTime(ms),
    restore: () => ${tool}.useRealTimers(),
  }`;
  const copyExample = (name: string, as = name) =>
    project.write(as, fileOfRepository(`examples/testing/${name}`));

  beforeAll(() => project.write(shared, fileOfRepository(`apps/kiwi-e2e/src/package/${shared}`)));

  it('in node:test', async () => {
    const timers = `{
      fake: (now) => mock.timers.enable({ now }),
      advance: (ms) => mock.timers.tick(ms),
      restore: () => mock.timers.reset(),
    }`;
    for (const [way, load] of Object.entries(ways)) {
      await project.write(
        `${way}.node.cjs`,
        `const { mock, test } = require('node:test');
        require('${shared}')(test, ${timers}, ${load});`,
      );
      expect(project.node('--test-reporter=tap', `${way}.node.cjs`)).toMatch(/^# pass 3$/m);
    }
  });

  it('in Jest, which passes its example and needs a flag only for import', async () => {
    await copyExample('jest.test.cjs', 'example.require.cjs');
    const jest = join(root, 'node_modules/jest/bin/jest.js');
    for (const [way, load] of Object.entries(ways)) {
      await project.write(
        `timers.${way}.cjs`,
        `require('${shared}')(test, ${timersOf('jest')}, ${load});`,
      );
      const config = {
        testRegex: `[.]${way}[.]cjs$`,
        testTimeout: 50_000,
        transform: {},
        cacheDirectory: 'cache',
      };
      const flags = way === 'import' ? ['--experimental-vm-modules'] : [];
      const args = ['--config', JSON.stringify(config), '--detectOpenHandles', '--json'];
      expect(JSON.parse(project.node(...flags, jest, ...args))).toMatchObject({
        success: true,
        numPassedTests: way === 'import' ? 3 : 5,
        openHandles: [],
      });
    }
  });

  it('in Vitest, which passes its example', async () => {
    await copyExample('vitest.test.mjs');
    await project.write(
      'timers.vitest.test.mjs',
      `import { test, vi } from 'vitest';
      import declareTests from '${shared}';
      declareTests(test, ${timersOf('vi')}, ${ways.import});`,
    );
    const limits = ['--testTimeout=50000', '--hookTimeout=50000'];
    const args = ['run', 'vitest.test', '--reporter=json', '--no-cache', ...limits];
    project.node('node_modules/vitest/vitest.mjs', ...args, '--outputFile=report.json');
    const report = await project.read('report.json');
    expect(JSON.parse(report)).toMatchObject({ success: true, numPassedTests: 4 });
  });
});
