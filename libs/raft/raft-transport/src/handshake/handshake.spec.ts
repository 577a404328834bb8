import { afterEach, describe, expect, test } from '@jest/globals';
import type { GrpcTransportOptions, MemberSecrets } from '../transport-options.ts';
import {
  LocalTransports,
  patientTiming,
  until,
  untilConnected,
} from '../testing/local-transports.ts';
import type { LocalNode } from '../testing/local-transports.ts';
import { RawPeer } from '../testing/raw-peer.ts';
import { helloTo } from './handshake.ts';

const local = new LocalTransports();
const rawPeers: RawPeer[] = [];
afterEach(async () => {
  for (const rawPeer of rawPeers.splice(0)) rawPeer.close();
  await local.stopAll();
});

function rawPeerTo(node: LocalNode): RawPeer {
  const rawPeer = new RawPeer(node.address);
  rawPeers.push(rawPeer);
  return rawPeer;
}

const knows = (...accepted: readonly string[]): Partial<GrpcTransportOptions> => ({
  secrets: () => ({ accepted, isRequired: true }),
});
const mayKnow = (...accepted: readonly string[]): Partial<GrpcTransportOptions> => ({
  secrets: () => ({ accepted, isRequired: false }),
});

/** Whether a can send to b. */
async function connects(a: LocalNode, b: LocalNode): Promise<boolean> {
  a.transport.setPeers([b]);
  await until(
    () => a.transport.status.peers[0]?.state === 'connected' || a.handler.unreachable.length > 0,
    'an answer',
  );
  return a.transport.status.peers[0]?.state === 'connected';
}

describe('two nodes', () => {
  test.each([
    ['the same secret', knows('one'), knows('one'), true],
    ['different secrets', knows('one'), knows('two'), false],
    ['one secret in common', knows('new', 'old'), knows('old'), true],
    ['one secret in common, the other way', knows('old'), knows('new', 'old'), true],
    ['a secret on the dialing side only', knows('one'), {}, false],
    ['a secret on the dialed side only', {}, knows('one'), false],
    ['a secret on one side, where it is not required', mayKnow('one'), {}, true],
    ['a secret on the dialed side, where it is not required', {}, mayKnow('one'), true],
    ['different secrets, where they are not required', mayKnow('one'), mayKnow('two'), false],
    [
      'the same secret in different clusters',
      { ...knows('one'), clusterId: 'x' },
      knows('one'),
      true,
    ],
  ])('with %s', async (_, ofA, ofB, isConnected) => {
    const a = await local.start('a', ofA);
    const b = await local.start('b', ofB);
    expect(await connects(a, b)).toBe(isConnected);
  });

  test('stay connected while their secret is exchanged, and connect with the new one', async () => {
    let secrets: MemberSecrets = { accepted: ['old'], isRequired: true };
    const options = { secrets: () => secrets };
    const [a, b] = await local.startConnected(['a', 'b'], options);
    const states: string[] = [];
    a?.transport.onPeerState((_peer, state) => states.push(state));
    for (const accepted of [['new', 'old'], ['new']]) {
      secrets = { accepted, isRequired: true };
      const c = await local.start(`c${accepted.length}`, options);
      expect(await connects(c, b as LocalNode)).toBe(true);
    }
    expect(states).toEqual([]);
  });

  test('connect when both have learnt the id of their cluster', async () => {
    const a = await local.start('a', knows('one'));
    const b = await local.start('b', knows('one'));
    a.transport.clusterId = 'red';
    b.transport.clusterId = 'blue';
    expect(await connects(a, b)).toBe(false);
    b.transport.clusterId = 'red';
    await untilConnected(a.transport);
  });
});

describe('a non-member', () => {
  const self = { id: 'x', clusterId: '', address: 'x:1' };
  const nonce = Buffer.alloc(32, 7);

  test('gets no proof without giving one', async () => {
    const node = await local.start('a', knows('one'));
    const rawPeer = rawPeerTo(node);
    rawPeer.send({ hello: { ...helloTo('a', self), nonce } });
    const { hello, proof } = await rawPeer.answer();
    expect([hello?.nonce?.length, proof]).toEqual([32, undefined]);
    rawPeer.send({ proof: { macs: [Buffer.alloc(32)] } });
    expect(await rawPeer.refusal()).toBe('node x has another secret');
  });

  test('cannot use a recorded handshake again, nor the proof of the node itself', async () => {
    const node = await local.start('a', knows('one'));
    const recorded: Buffer[] = [];
    const first = rawPeerTo(node);
    const hello = { ...helloTo('a', self), nonce };
    first.send({ hello });
    const answer = (await first.answer()).hello;
    if (answer === undefined) throw new Error('no greeting');
    const { macOf } = await import('./handshake.ts');
    recorded.push(macOf('one', 'dialer', { dialer: hello, acceptor: answer }));
    first.send({ proof: { macs: recorded } });
    const { proof } = await first.answer();
    recorded.push(Buffer.from(proof?.macs[0] ?? []));
    expect(recorded[1]).toHaveLength(32);

    const second = rawPeerTo(node);
    second.send({ hello });
    await second.answer();
    second.send({ proof: { macs: recorded } });
    expect(await second.refusal()).toBe('node x has another secret');
  });

  test('sends no message before the handshake', async () => {
    const node = await local.start('a', knows('one'));
    const rawPeer = rawPeerTo(node);
    rawPeer.send({ hello: { ...helloTo('a', self), nonce } }, { timeoutNow: { term: 1 } });
    expect(await rawPeer.refusal()).toBe('node x has another secret');
    expect(node.handler.messages).toEqual([]);
  });

  test('is refused when the node does not listen to it', async () => {
    const node = await local.start('a', { accepts: (peer) => peer !== 'x' });
    const rawPeer = rawPeerTo(node);
    rawPeer.send({ hello: helloTo('a', self) });
    expect(await rawPeer.refusal()).toBe('node x is not a member');
  });

  test('can send only a few kilobytes, even as an unfinished message', async () => {
    const node = await local.start('a');
    const rawPeer = rawPeerTo(node);
    rawPeer.send({ hello: { ...helloTo('a', self), address: 'x'.repeat(5_000) } });
    expect(await rawPeer.refusal()).toMatch(/larger than max \(\d+ vs 4096\)/);
  });

  test('has to finish its handshake soon', async () => {
    const node = await local.start('a', { timing: { silenceMaxMs: 50 } });
    expect(await rawPeerTo(node).refusal()).toBe('no handshake within 50 ms');
  });

  test('cannot shut members out with unfinished handshakes', async () => {
    // No handshake runs out of time, so the non-members keep every place until they are displaced.
    const options = { ...knows('one'), timing: patientTiming };
    const a = await local.start('a', options);
    const b = await local.start('b', options);
    for (let i = 0; i < 300; i++) rawPeerTo(b);
    const refused = () => rawPeers.filter(({ status }) => status !== null).length;
    await until(() => refused() === 300 - 256, 'all places to be taken');
    a.transport.setPeers([b]);
    await untilConnected(a.transport);
    await until(() => refused() > 300 - 256, 'a non-member to make room');
    expect(a.transport.status.peers[0]?.state).toBe('connected');
  });
});
