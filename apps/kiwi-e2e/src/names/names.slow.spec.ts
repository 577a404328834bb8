import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  ask,
  freePorts,
  KiwiProcess,
  patientFlags,
  runProgram,
  secretFlag,
  serverProgram,
  waitUntil,
} from '@kiwi/test-cluster';
import { inSoak, needs, needsThat } from '@kiwi/test-needs';
import { TestNames } from './test-names.ts';

/** It outlasts the test, so nothing that succeeds has waited for such a look-up. */
const endlessMs = 600_000;
const withResolver =
  process.platform === 'linux'
    ? needs(describe, 'gcc', 'openssl')
    : needsThat(describe, false, 'LD_PRELOAD');

withResolver('members with names', () => {
  let names: TestNames;
  let directory: string;
  const nodes: KiwiProcess[] = [];

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kiwi-e2e-'));
    names = new TestNames();
    await names.start();
  });

  afterEach(async () => {
    await Promise.all(nodes.splice(0).map((node) => node.kill()));
    names.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  function launch(id: number, port: number, ...flags: string[]): KiwiProcess {
    const own = [`--node-id=${id}`, `--port=${port}`, `--data-dir=${directory}`];
    const node = new KiwiProcess(port, [
      '--cluster-enabled',
      secretFlag,
      ...own,
      ...patientFlags,
      ...flags,
    ]);
    node.variables = names.variables;
    node.launch();
    nodes.push(node);
    return node;
  }

  async function found(count: number, ...flags: string[]) {
    const ports = await freePorts(count, 2);
    const members = `--cluster-members=${ports.map((port, i) => `${i + 1}:kiwi-${i + 1}:${port}`)}`;
    for (const [i, port] of ports.entries()) launch(i + 1, port, members, ...flags);
    await Promise.all(nodes.map((node) => node.ready()));
    return nodes[0] as KiwiProcess;
  }

  const logged = (node: KiwiProcess, pattern: RegExp) =>
    waitUntil(
      () => `${pattern} is in\n${node.output}`,
      () => pattern.test(node.output),
    );

  it('serve and restart while more names hang than Node.js looks up at once', async () => {
    for (const id of [1, 2, 3, 4, 5]) names.set(`kiwi-${id}`, 0, '127.0.0.1');
    await found(5);
    const node = nodes[2] as KiwiProcess;
    for (const id of [1, 2]) names.set(`kiwi-${id}`, endlessMs);
    await Promise.all(nodes.slice(0, 3).map((one) => one.kill()));
    await node.start();
    expect(await ask(node, 'SET', 'key', 'value')).toBe('OK');
    await logged(node, /lookup_slow.*kiwi-1/);
    await waitUntil('the status names both look-ups', async () =>
      /look-up of kiwi-1.*look-up of kiwi-2/.test(JSON.stringify(await node.status())),
    );
    const doctor = [serverProgram, 'doctor', '--address', `kiwi-3:${node.port}`];
    const { code, output } = await runProgram(process.execPath, doctor, { env: names.variables });
    expect(output).toMatch(/reports that the look-up of kiwi-1/);
    expect(code).toBe(1);
  });

  it('connect although every look-up takes longer than a dial, also between shards', async () => {
    for (const id of [1, 2]) names.set(`kiwi-${id}`, 5_000, '127.0.0.1');
    const node = await found(2, '--shards=2');
    for (const key of ['a', 'b']) expect(await ask(node, 'SET', key, 'value')).toBe('OK');
  });

  /** The certificate names no address, so a dial must check the name that has led to it. */
  async function tlsFlags(): Promise<string[]> {
    const certificate = join(directory, 'crt');
    const key = join(directory, 'key');
    await runProgram('openssl', [
      ...'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kiwi'.split(' '),
      ...['-addext', 'subjectAltName=DNS:members,DNS:kiwi-1,DNS:kiwi-2'],
      ...['-out', certificate, '-keyout', key],
    ]);
    const files = [`--tls-certificate=${certificate}`, `--tls-ca=${certificate}`];
    return [...files, `--tls-key=${key}`, '--tls-members', '--tls-clients=allowed'];
  }

  it.each<[string, number]>([
    ...inSoak([1, 2], [2]).map((shards): [string, number] => ['members:PORT', shards]),
    ['_kiwi._tcp.members.test', 1],
  ])('join through %s with %i shards, and found no cluster meanwhile', async (seed, shards) => {
    const [port = 0] = await freePorts(1, shards);
    const flags = [...(await tlsFlags()), `--shards=${shards}`, '--requirepass=password'];
    names.set('kiwi-1', 0, '127.0.0.2');
    names.set('kiwi-2', 0, '127.0.0.1');
    names.set('members', 0, '127.0.0.1', '127.0.0.3', '127.0.0.2');
    names.targets = ['kiwi-2', 'unknown', 'kiwi-1'].map((host) => ({ host, port }));
    const joining = `--cluster-join=${seed.replace('PORT', String(port))}`;
    const node = launch(2, port, ...flags, joining, '--cluster-announce-host=kiwi-2');
    await logged(node, /join_failed/);
    expect((await fetch(`http://127.0.0.1:${port}/readyz`)).status).toBe(503);
    launch(1, port, ...flags, `--cluster-members=1:kiwi-1:${port}`, '--binding=127.0.0.2');
    await node.ready();
    await logged(node, /\bjoined\b/);
  });
});
