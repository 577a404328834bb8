import { readFile, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import {
  KiwiCluster,
  patientFlags,
  runKiwi,
  secretFlag,
  serverProgram,
  waitUntil,
  withClient,
} from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { buildPreviousRelease } from '../releases/previous-build.ts';
import { CertificateAuthority } from './certificate-authority.ts';

const password = 'a-password';
const quickElections = [
  '--cluster-election-timeout-min-ms=500',
  '--cluster-election-timeout-max-ms=1000',
];

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

function send({ port }: KiwiProcess, ...command: string[]): Promise<unknown> {
  return withClient({ port }, async (client) => {
    await client.command('AUTH', password);
    return plainReply(await client.command(...command));
  });
}

const logged = (node: KiwiProcess, text: string): Promise<unknown> =>
  waitUntil(
    () => `it logs "${text}":\n${node.output}`,
    () => node.output.includes(text),
  );

/** A server of HTTP/2 answers this preface with its settings. */
function servesPlainGrpc({ port }: KiwiProcess): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.on('error', () => undefined).on('close', () => resolve(socket.bytesRead > 0));
    socket.on('data', () => socket.destroy()).write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  });
}

interface Variant {
  readonly shards: number;
  readonly hasCertificate: boolean;
  /** Whether all members go back once all are upgraded. Otherwise only the first does. */
  readonly isHeld: boolean;
}

const both: Variant = { shards: 1, hasCertificate: true, isHeld: false };
const variants = inSoak(
  [both, { ...both, hasCertificate: false, isHeld: true }, { ...both, shards: 2, isHeld: true }],
  [both],
);

needs(it, 'openssl').each(variants)(
  'one rolling restart from 1.4 adds the secret and TLS, and can be undone: %j',
  async ({ shards, hasCertificate, isHeld }) => {
    const previous = buildPreviousRelease();
    const ofShards = shards === 1 ? [] : [`--shards=${shards}`, secretFlag];
    cluster = await KiwiCluster.prepared(3, [...quickElections, ...patientFlags, ...ofShards]);
    const authority = new CertificateAuthority(cluster.directory);
    const { certificate, key } = authority.issue('node');
    const files = [`--tls-certificate=${certificate}`, `--tls-key=${key}`];
    const tls = [...files, `--tls-ca=${authority.certificate}`, '--tls-clients=allowed'];
    const old = [`--requirepass=${password}`, ...(hasCertificate ? tls : [])];
    const present = [...old, secretFlag];
    let writes = 0;
    const restart = async (node: KiwiProcess, program: string, flags: readonly string[]) => {
      expect(await node.stop()).toBe(0);
      node.program = program;
      node.launch(flags);
      await node.ready();
      for (const one of cluster.nodes) expect(await send(one, 'INCR', 'writes')).toBe(++writes);
    };
    for (const node of cluster.nodes) {
      node.program = previous;
      node.launch(old);
    }
    for (const node of cluster.nodes) await node.ready();

    const undone = isHeld ? cluster.nodes : [cluster.node(0)];
    const held = [...present, '--cluster-finalize-upgrades=manual'];
    for (const node of undone) await restart(node, serverProgram, held);
    expect(await servesPlainGrpc(cluster.node(0))).toBe(true);
    // A member of 1.4 without the secret obeys a request that comes with the password.
    const address = `--address=redis://:${password}@127.0.0.1:${cluster.node(0).port}`;
    // A transfer is given up after an election timeout, which a starved host can miss.
    const isObeyed = async () => (await runKiwi('transfer', address)).code === 0;
    if (shards === 1) await waitUntil('the leader hands over', isObeyed);
    if (isHeld) await restart(cluster.node(0), serverProgram, held);
    for (const node of undone) await restart(node, previous, old);
    for (const node of cluster.nodes) await restart(node, serverProgram, present);

    // After the switch, an empty node of 1.4 at a member's address gets nothing.
    const first = cluster.node(0);
    const second = cluster.node(1);
    const third = cluster.node(2);
    for (const id of [1, 2]) {
      const file = join(cluster.directory, `node-${id}`, 'older-peers');
      await waitUntil('the switch', async () => (await readFile(file, 'utf8')) === 'none\n');
    }
    await third.stop();
    await rm(join(cluster.directory, 'node-3'), { recursive: true });
    third.program = previous;
    third.launch(hasCertificate ? tls : []);
    if (shards === 1) await logged(first, 'node 3 does not prove that it is a member');
    expect(await servesPlainGrpc(first)).toBe(!hasCertificate);
    expect(await send(second, 'INCR', 'writes')).toBe(++writes);
    if (shards === 1) expect(await third.status()).toMatchObject({ last_applied: 0 });

    // The log has had the password since the switch, so it can be revoked.
    expect(await send(second, 'ACL', 'SETUSER', 'default', '>new', `<${password}`)).toBe('OK');
    expect(await send(second, 'PING')).toEqual({ line: 'NOAUTH Authentication required.' });
  },
);

it('a member without a secret does not run on data that have passwords', async () => {
  cluster = await KiwiCluster.prepared(1);
  const node = cluster.node(0);
  const member = ['--cluster-enabled', '--node-id=1', `--cluster-members=1:127.0.0.1:${node.port}`];
  await node.start();
  expect(await send(node, 'ACL', 'SETUSER', 'app', 'on', `>${password}`)).toBe('OK');
  await node.stop();
  node.launch(member);
  await logged(node, 'kiwi serve --cluster-secret-file=kiwi.secret');
  await waitUntil('it has ended', () => !node.running);
});

needs(it, 'openssl')(
  'a cluster turns TLS on by the steps of the manual, and not without an authority',
  async () => {
    cluster = await KiwiCluster.prepared(3, quickElections);
    const authority = new CertificateAuthority(cluster.directory);
    const { certificate, key } = authority.issue('node');
    const files = [`--tls-certificate=${certificate}`, `--tls-key=${key}`];
    cluster.node(0).launch(files);
    await logged(cluster.node(0), 'Set tls.ca to the file of its authority');
    await waitUntil('it has ended', () => !cluster.node(0).running);

    const tls = [...files, `--tls-ca=${authority.certificate}`, '--tls-clients=allowed'];
    const steps = inSoak<string[][]>([['--tls-members=false'], ['--tls-plain-grpc'], []], []);
    if (steps.length > 0) await cluster.launch();
    for (const step of steps) {
      for (const node of cluster.nodes) {
        expect(await node.stop()).toBe(0);
        node.launch([...tls, ...step]);
        await node.ready();
        expect(await send(node, 'SET', 'key', 'value')).toBe('OK');
        expect(await servesPlainGrpc(node)).toBe(step.length > 0);
      }
    }
  },
);
