import { describe, expect, it } from '@jest/globals';
import { peerMessage } from '@kiwi/coordinator';
import { silentLogger } from '@kiwi/kernel';
import { ownRelease, previousRelease } from '@kiwi/rpc';
import { logFeatures, newLogFeatures } from '@kiwi/state-machine';
import { Announcements } from './announcements.ts';

type Transport = ConstructorParameters<typeof Announcements>[0];

/** A node with one peer. `received` receives the messages of that peer. */
function node(holdsFeatures = false) {
  let received: (kind: number, payload: Uint8Array) => void = () => undefined;
  let connected = (): void => undefined;
  const sent: unknown[] = [];
  const transport: Transport = {
    onPeerState: (listener) => {
      connected = () => listener('2', 'connected');
      return () => undefined;
    },
    onPeerMessage: (listener) => {
      received = (kind, payload) => listener('2', kind, payload);
      return () => undefined;
    },
    sendPeer: (_to, _kind, payload) => {
      sent.push(JSON.parse(Buffer.from(payload).toString()));
      return true;
    },
  };
  const announcements = new Announcements(transport, {
    own: { host: 'one', port: 7379 },
    holdsFeatures,
    hasShards: () => false,
    onShardsExpected: () => undefined,
    hadSecret: () => false,
    logger: silentLogger,
  });
  const announce = (announcement: unknown): void =>
    received(peerMessage.announced.kind, Buffer.from(JSON.stringify(announcement)));
  return { announcements, announce, connected: () => connected(), sent };
}

describe('Announcements', () => {
  it('send each connecting peer the address for clients and the log features', () => {
    const { announcements, connected, sent } = node();
    announcements.replicaPort = 27_379;
    connected();
    expect(sent).toMatchObject([
      { host: 'one', port: 7379, release: ownRelease, logFeatures, replicaPort: 27_379 },
    ]);
  });

  it('forget a removed member once its removal cannot be undone', () => {
    const { announcements, announce } = node();
    let change: (event: unknown) => void = () => undefined;
    announcements.follow({ on: (_event, listener) => (change = listener as never) as never });
    announce({ host: 'two', port: 1 });
    const isKnown = [['2'], [], ['2'], ['2']].map((removed) => {
      change({ membership: { removed } });
      return announcements.of('2') !== null;
    });
    expect(isKnown).toEqual([true, true, true, false]);
  });

  it('list held features apart, where the previous release does not look', () => {
    const { connected, sent } = node(true);
    connected();
    const offered = logFeatures.filter((one) => !newLogFeatures.includes(one));
    expect(sent).toMatchObject([{ logFeatures: offered, heldFeatures: newLogFeatures }]);
  });

  it('object to a peer before the previous release until it is upgraded', () => {
    const { announcements, announce } = node();
    announce({ host: 'two', port: 1, release: '1.3' });
    expect(announcements.objections.get('2')).toMatch(/runs Kiwi 1.3, but 2.0 needs 1.4/);
    announce({ host: 'two', port: 1, release: previousRelease });
    expect(announcements.objections.size).toBe(0);
  });

  it('tell a node without a replica port from one that has not connected', () => {
    const { announcements, announce } = node();
    expect(announcements.replicaPortOf('2')).toBeNull();
    for (const [replicaPort, known] of [
      [2, 2],
      [undefined, 0],
    ]) {
      announce({ host: 'two', port: 1, replicaPort });
      expect(announcements.replicaPortOf('2')).toBe(known);
    }
  });

  it.each([
    { host: '', port: 1 },
    { host: 'two', port: 0 },
    { host: 'two', port: 1, logFeatures: 'clock' },
    { host: 'two', port: 1, replicaPort: 70_000 },
    { host: 'two'.repeat(10_000), port: 1 },
    null,
  ])('ignore a malformed one (%#)', (announcement) => {
    const { announcements, announce } = node();
    announce(announcement);
    expect(announcements.of('2')).toBeNull();
  });
});
