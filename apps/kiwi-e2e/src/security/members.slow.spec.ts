import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { RaftMessage } from '@kiwi/raft-core';
import { GrpcTransport } from '@kiwi/raft-transport';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder } from '@kiwi/state-machine';
import { ask, calmFlags, KiwiCluster, patientFlags, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { WriteLedger, findLosses, writeLoad } from '../harness/write-load.ts';

const secret = 'the first secret of this cluster'.replaceAll(' ', '-');
const nextSecret = 'the next secret of this cluster'.replaceAll(' ', '-');
/** Kinds of `peerMessage` in @kiwi/coordinator. */
const batchKind = 1;
const announcedKind = 4;

let cluster: KiwiCluster;
let directory = '';
const intruders: GrpcTransport[] = [];
afterEach(async () => {
  await Promise.all(intruders.splice(0).map((intruder) => intruder.stop()));
  await cluster.destroy();
  if (directory !== '') await rm(directory, { recursive: true });
  directory = '';
});

/** A program that speaks the members' protocol as node `id`, and dials this node. */
async function intruder(id: string, node: KiwiProcess, accepted: string[]): Promise<GrpcTransport> {
  const transport = new GrpcTransport({
    id,
    address: '127.0.0.1:1',
    secrets: () => ({ accepted, isRequired: true }),
  });
  intruders.push(transport);
  const ignore = () => undefined;
  await transport.start({ message: ignore, peerUnreachable: ignore, peerClosed: ignore });
  const { node_id: target } = await node.status();
  transport.setPeers([{ id: String(target), address: `127.0.0.1:${node.port}` }]);
  return transport;
}

const isConnected = ({ status }: GrpcTransport): boolean => status.peers[0]?.state === 'connected';

const farVote: RaftMessage = {
  type: 'vote',
  term: Number.MAX_SAFE_INTEGER,
  transfer: true,
  lastLogIndex: 1_000_000,
  lastLogTerm: 1_000_000,
};

function batchOf(node: number, sequence: number, ...args: string[]): Buffer {
  const frame = encodeCommand(args);
  const builder = new BatchBuilder();
  builder.add(0, frame, 0, frame.length);
  return builder.build({ node, incarnation: Date.now() * 2, sequence }, Date.UTC(2100, 0));
}

it('nobody can pose as a member of a standalone node, which needs no secret', async () => {
  cluster = await KiwiCluster.start(1);
  const { term } = await cluster.node(0).status();
  const stranger = await intruder('9', cluster.node(0), []);
  await waitUntil('the node refuses it', () =>
    Promise.resolve(cluster.node(0).output.includes('node 9 is not a member')),
  );
  expect(isConnected(stranger)).toBe(false);
  expect(await cluster.node(0).status()).toMatchObject({ role: 'leader', term });
});

describe('a cluster with a secret', () => {
  const prepare = async (): Promise<string[]> => {
    directory = await mkdtemp(join(tmpdir(), 'kiwi-secret-'));
    const files = [0, 1, 2].map((index) => join(directory, `secret-${index}`));
    for (const file of files) await writeFile(file, `${secret}\n`);
    cluster = await KiwiCluster.prepared(3, [...calmFlags, ...patientFlags]);
    for (const [i, file] of files.entries()) {
      cluster.node(i).launch([`--cluster-secret-file=${file}`]);
    }
    for (const node of cluster.nodes) await node.ready();
    return files;
  };

  it('refuses who poses as a member, and survives a member that lies', async () => {
    await prepare();
    const leader = await cluster.leader();
    const [first] = await cluster.followers();
    const follower = first as KiwiProcess;
    const { node_id: id, term } = await follower.status();
    const poser = await intruder(String(id), leader, ['not the secret of this cluster']);
    await waitUntil('the leader refuses it', () =>
      Promise.resolve(leader.output.includes(`node ${id} has another secret`)),
    );
    expect(isConnected(poser)).toBe(false);
    await poser.stop();

    await follower.kill();
    await ask(leader, 'SET', 'session', '1', 'EX', '1000');
    const liar = await intruder(String(id), leader, [secret]);
    await waitUntil('the leader believes it', () => Promise.resolve(isConnected(liar)));
    const { node_id: leaderId } = await leader.status();
    liar.send(String(leaderId), farVote);
    liar.sendPeer(String(leaderId), batchKind, batchOf(id, 1, 'FROB', 'a'));
    liar.sendPeer(String(leaderId), batchKind, batchOf(id, 1, 'SET', 'taken', '1'));
    liar.sendPeer(String(leaderId), announcedKind, Buffer.from('no announcement'));
    await waitUntil('the good batch', async () => (await ask(leader, 'GET', 'taken')) === '1');
    for (const text of ["'FROB', which this release does not know", 'its term is 9007199254740991'])
      await waitUntil(`the leader logs "${text}"`, () => leader.output.includes(text));
    expect(await ask(leader, 'GET', 'session')).toBe('1');
    expect(await leader.status()).toMatchObject({ role: 'leader', term });
  });

  it('exchanges it under load without an error and without an election', async () => {
    const files = await prepare();
    const { term } = await (await cluster.leader()).status();
    const ledger = new WriteLedger();
    let isOver = false;
    const load = cluster.nodes.map(({ port }, i) =>
      writeLoad(port, String(i), 1, ledger, () => isOver),
    );
    for (const text of [`${nextSecret}\n${secret}\n`, `${nextSecret}\n`]) {
      const before = cluster.nodes.map(({ output }) => output.split('secret_changed').length);
      for (const file of files) await writeFile(file, text);
      await waitUntil('all nodes have read it', () =>
        Promise.resolve(
          cluster.nodes.every(
            ({ output }, i) => output.split('secret_changed').length > (before[i] as number),
          ),
        ),
      );
    }
    // A busy machine may have had little time for the load so far.
    await waitUntil('the load has run', () => ledger.acknowledged.size > 100);
    isOver = true;
    await Promise.all(load);
    const leader = await cluster.leader();
    expect([ledger.errors, (await leader.status()).term]).toEqual([[], term]);
    expect(ledger.acknowledged.size).toBeGreaterThan(100);
    expect(await findLosses(leader.port, ledger)).toEqual([]);
  });
});
