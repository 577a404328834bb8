import { describe, expect, it } from '@jest/globals';
import { peerMessage } from '@kiwi/coordinator';
import { logFeatures } from '@kiwi/state-machine';
import { Announcements } from './announcements.ts';

type Transport = ConstructorParameters<typeof Announcements>[0];

/** A node with one peer. `received` receives the messages of that peer. */
function node(own = { host: 'one', port: 7379 }) {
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
  const announcements = new Announcements(transport, own);
  const announce = (announcement: unknown): void =>
    received(peerMessage.announced.kind, Buffer.from(JSON.stringify(announcement)));
  return { announcements, announce, connected: () => connected(), sent };
}

describe('Announcements', () => {
  it('send each connecting peer the address for clients and the log features', () => {
    const { announcements, connected, sent } = node();
    announcements.replicaPort = 27_379;
    connected();
    expect(sent).toEqual([{ host: 'one', port: 7379, logFeatures, replicaPort: 27_379 }]);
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

  it('return the log features that a node announced last', () => {
    const { announcements, announce } = node();
    expect(announcements.logFeaturesOf('2')).toEqual([]);
    announce({ host: 'two', port: 1, logFeatures: ['clock', 'newer'] });
    expect(announcements.logFeaturesOf('2')).toEqual(['clock', 'newer']);
    // The peer has been downgraded to a release without log features.
    announce({ host: 'two', port: 1 });
    expect(announcements.of('2')).toMatchObject({ host: 'two', port: 1 });
    expect(announcements.logFeaturesOf('2')).toEqual([]);
  });

  it('tell a node without a replica port from one that has not connected', () => {
    const { announcements, announce } = node();
    expect(announcements.replicaPortOf('2')).toBeNull();
    for (const [replicaPort, known] of [
      [2, 2],
      [undefined, 0],
      [70_000, 0],
      ['2', 0],
    ]) {
      announce({ host: 'two', port: 1, replicaPort });
      expect(announcements.replicaPortOf('2')).toBe(known);
    }
  });

  it.each([
    { host: '', port: 1 },
    { host: 'two', port: 0 },
    { host: 'two', port: 1, logFeatures: 'clock' },
    null,
  ])('ignore %j', (announcement) => {
    const { announcements, announce } = node();
    announce(announcement);
    expect([announcements.of('2'), announcements.logFeaturesOf('2')]).toEqual([null, []]);
  });
});
