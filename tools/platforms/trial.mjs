// A short trial of the installed package, in the runtime that runs this file. Copy it into a
// project that has Kiwi: node trial.mjs PORT COMMAND..., where COMMAND starts `kiwi`.
// It is JavaScript, because it also runs in the projects of other runtimes and package managers.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { startCluster, startKiwi } from 'kiwi';

const port = Number(process.argv[2]);
const [program = '', ...leading] = process.argv.slice(3);
const isWindows = process.platform === 'win32';

/** @param {string[]} commands */
async function ask(commands, at = port) {
  const socket = connect(at, '127.0.0.1');
  socket.write([...commands, 'QUIT', ''].join('\r\n'));
  const replies = await text(socket);
  assert.doesNotMatch(replies, /^-/m);
  return replies;
}

/** @param {string[]} args */
function kiwi(...args) {
  const child = spawn(program, [...leading, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  process.once('exit', () => child.kill());
  let output = '';
  /** @type {Promise<void>} */
  const serving = new Promise((resolve) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => (output += chunk).includes('Connect:') && resolve());
    }
  });
  return { serving, ended: once(child, 'close').then(([code]) => `${code} ${output}`) };
}

async function use() {
  const script = `EVAL "return redis.call('GET', KEYS[1])" 1 a`;
  assert.match(await ask(['SET a hello', script]), /hello/);
  await ask(['INFO everything', 'MEMORY STATS', 'MEMORY MALLOC-STATS', 'MEMORY PURGE', 'SAVE']);
  assert.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), /kiwi_/);
  assert.match(await kiwi('status', `--address=127.0.0.1:${port}`).ended, /^0 /);
}

const steps = {
  async 'startKiwi() and kiwi status'() {
    const node = await startKiwi({ port });
    await use();
    await node.close();
  },
  async 'a data directory'() {
    const options = { port, dataDirectory: mkdtempSync('data-') };
    if (isWindows) return assert.rejects(startKiwi(options), /WSL 2/);
    /** @type {string[]} */
    const lines = [];
    const node = await startKiwi({ ...options, log: (line) => lines.push(line) });
    await use();
    await assert.rejects(startKiwi(options), { code: 'KIWI_STORAGE_LOCKED' });
    await node.close();
    assert.doesNotMatch(lines.join('\n'), /directory_lock_weak/);
    const again = await startKiwi(options);
    assert.match(await ask(['GET a']), /hello/);
    await again.close();
  },
  async 'kiwi serve'() {
    const { serving, ended } = kiwi(
      'serve',
      `--port=${port}`,
      `--data-dir=${mkdtempSync('data-')}`,
    );
    if (isWindows) return assert.match(await ended, /^[1-9].*WSL 2/s);
    assert.equal(await Promise.race([serving, ended]), undefined);
    await use();
    assert.match(
      await kiwi('export', `--address=127.0.0.1:${port}`, `${mkdtempSync('data-')}/dump.rdb`).ended,
      /^0 /,
    );
    await ask(['SHUTDOWN']);
    assert.match(await ended, /^0 /);
  },
  async 'startCluster() and a failover'() {
    const cluster = await startCluster({ ports: [port, port + 1, port + 2] });
    await ask(['SET a hello']);
    await cluster.kill(await cluster.leader());
    assert.match(await ask(['GET a'], (await cluster.leader()).port), /hello/);
    await cluster.close();
  },
};

setTimeout(() => assert.fail('The trial has not ended in time.'), 90_000).unref();
for (const [name, step] of Object.entries(steps)) {
  await step();
  console.log(`passed: ${name}`);
}
