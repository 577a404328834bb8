import { afterEach, describe, expect, test } from '@jest/globals';
import type { NodeId } from '@kiwi/raft-core';
import { LocalTransports, appendOf, pause, until } from '../testing/local-transports.ts';
import type { LocalNode } from '../testing/local-transports.ts';

describe('a peer that cannot be connected to', () => {
  const local = new LocalTransports();
  afterEach(() => local.stopAll());

  /** Starts these nodes. Each can connect only to its neighbours in the chains. */
  async function startLinked(...chains: readonly string[]): Promise<Map<NodeId, LocalNode>> {
    const ids = [...new Set(chains.join(''))];
    const nodes = new Map<NodeId, LocalNode>();
    for (const id of ids) nodes.set(id, await local.start(id));
    const isLinked = (a: NodeId, b: NodeId) =>
      chains.some((chain) => chain.includes(a + b) || chain.includes(b + a));
    for (const { id, transport } of nodes.values()) {
      transport.setPeers(
        [...nodes.values()].map((peer) => {
          // Nobody listens on this port.
          const address = isLinked(id, peer.id) ? peer.address : '127.0.0.1:1';
          return { id: peer.id, address };
        }),
      );
    }
    const links = (id: NodeId) => ids.filter((peer) => isLinked(id, peer)).length;
    await until(
      () =>
        [...nodes.values()].every(
          ({ id, transport }) =>
            transport.status.peers.filter(({ state }) => state === 'connected').length ===
            links(id),
        ),
      'the links',
    );
    return nodes;
  }

  test('gets everything through a third one, in order and with the id of the sender', async () => {
    const nodes = await startLinked('acb');
    const a = nodes.get('a') as LocalNode;
    const b = nodes.get('b') as LocalNode;
    const heard: string[] = [];
    b.transport.onPeerMessage((from, kind, payload) =>
      heard.push(`${from} ${kind} ${Buffer.from(payload).toString()}`),
    );
    await until(() => a.transport.sendPeer('b', 9, Buffer.from('first')), 'a way');
    for (let i = 1; i <= 100; i++) {
      a.transport.send('b', appendOf(i, Buffer.alloc(i * 100, i)));
      a.transport.sendPeer('b', 9, Buffer.from(String(i)));
    }
    a.transport.send('b', { type: 'timeoutNow', term: 3 });
    await until(() => b.handler.messages.length === 101, 'all messages');
    expect(b.handler.messages.map(({ from }) => from)).toEqual(Array(101).fill('a'));
    expect(b.handler.messages.slice(0, 100).map(({ message }) => message)).toEqual(
      Array.from({ length: 100 }, (_, i) => appendOf(i + 1, Buffer.alloc((i + 1) * 100, i + 1))),
    );
    expect(heard).toEqual(['a 9 first', ...Array.from({ length: 100 }, (_, i) => `a 9 ${i + 1}`)]);
    expect(nodes.get('c')?.handler.messages).toEqual([]);
  });

  test('gets nothing over two nodes in between', async () => {
    const nodes = await startLinked('acdb');
    const a = nodes.get('a') as LocalNode;
    const b = nodes.get('b') as LocalNode;
    await until(() => a.transport.sendPeer('d', 9, Buffer.of()), 'a way to d');
    expect(a.transport.sendPeer('b', 9, Buffer.of())).toBe(false);
    a.transport.send('b', { type: 'timeoutNow', term: 3 });
    await until(() => a.handler.unreachable.includes('b'), 'the report');
    await pause(100);
    expect(b.handler.messages).toEqual([]);
  });

  test('gets nothing when the node in the middle has lost the connection to it', async () => {
    const nodes = await startLinked('acb');
    const a = nodes.get('a') as LocalNode;
    const b = nodes.get('b') as LocalNode;
    await until(() => a.transport.sendPeer('b', 9, Buffer.of()), 'a way');
    await b.transport.stop();
    await until(() => !a.transport.sendPeer('b', 9, Buffer.of()), 'the end of it');
  });
});
