import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { freePorts, runProgram, serverProgram } from '@kiwi/test-cluster';

const cwd = mkdtempSync(join(tmpdir(), 'kiwi-launcher-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const node = (env: NodeJS.ProcessEnv, ...args: string[]) =>
  runProgram(process.execPath, args, { cwd, env });

describe('The command kiwi', () => {
  it('needs no shell, which Windows lacks', () => {
    expect(readFileSync(serverProgram, 'utf8')).toMatch(/^#!\/usr\/bin\/env node\n/);
  });

  it.each([
    ['', /^--max-old-space-size=\d+$/],
    ['--max-old-space-size=300', /^--max-old-space-size=300$/],
  ])('tunes Node.js within its own process, with NODE_OPTIONS="%s"', async (options, heap) => {
    const facts =
      '[process.ppid, process.env.GLIBC_TUNABLES, process.env.TEXT, ...process.execArgv]';
    writeFileSync(
      join(cwd, 'tell.cjs'),
      `process.on('exit', () => console.error(JSON.stringify(${facts})));`,
    );
    const env = {
      NODE_OPTIONS: `--require ./tell.cjs ${options}`,
      GLIBC_TUNABLES: undefined,
      TEXT: 'ü = 🥝',
    };
    const { output } = await node(env, serverProgram, 'serve', '--help');
    expect(JSON.parse(output.trim().split('\n').at(-1) ?? '')).toEqual([
      process.pid,
      'glibc.malloc.hugetlb=1',
      env.TEXT,
      expect.stringMatching(heap),
      '--max-semi-space-size=8',
    ]);
  });

  it("sets V8's internal flags after the start, where an unknown one cannot end it", async () => {
    // This stands in for a release of Node.js that has dropped them.
    writeFileSync(
      join(cwd, 'future.cjs'),
      `const v8 = require('node:v8');
      const set = v8.setFlagsFromString;
      v8.setFlagsFromString = (flag) => set(flag.replace(/^--no-.*/, '$&-dropped'));`,
    );
    const env = { NODE_OPTIONS: '--require ./future.cjs' };
    const { code, output } = await node(env, serverProgram, 'serve', '--version');
    expect(code).toBe(0);
    expect(output).toContain('unrecognized flag --no-turbo-fast-api-calls-dropped');
    expect(output).toContain('--no-detect-ineffective-gcs-near-heap-limit-dropped');
  });
});

it('needs LevelDB only for a data directory', async () => {
  // The loader of LevelDB then looks for a binary that does not exist.
  const env = { npm_config_arch: 's390x' };
  const [port] = await freePorts(1);
  const entry = new URL('../../../kiwi-server/dist/embedded/index.js', import.meta.url).href;
  const program = `import { startKiwi } from "${entry}"; await (await startKiwi({ port: ${port} })).close();`;
  writeFileSync(join(cwd, 'embed.mjs'), program);
  expect(await node(env, 'embed.mjs')).toMatchObject({ code: 0 });
  expect(await node(env, serverProgram, '--version')).toMatchObject({ code: 0 });
  const { output } = await node(env, serverProgram, 'serve', `--port=${port}`);
  expect(output).toContain('A data directory needs LevelDB');
});
