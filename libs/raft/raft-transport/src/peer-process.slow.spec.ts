import { afterEach, describe, expect, test } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { ChildNode } from './testing/child-node.ts';
import {
  appendOf,
  LocalTransports,
  patientTiming,
  pause,
  until,
  untilConnected,
} from './testing/local-transports.ts';
import type { LocalNode } from './testing/local-transports.ts';
import type { TransportTiming } from './transport-options.ts';

const children: ChildNode[] = [];

async function startChild(
  id: string,
  timing: Partial<TransportTiming> = patientTiming,
): Promise<ChildNode> {
  const child = new ChildNode(id, 0, { timing });
  children.push(child);
  return child.untilListening();
}

async function connectBoth(node: LocalNode, child: ChildNode): Promise<void> {
  child.order({ setPeers: [{ id: node.id, address: node.address }] });
  node.transport.setPeers([{ id: child.id, address: child.address }]);
  await untilConnected(node.transport);
  await until(() => child.events.includes('connected'), 'the child to be connected');
}

afterEach(async () => {
  await Promise.all(children.splice(0).map((child) => child.kill()));
});

describe('a peer in its own process', () => {
  const local = new LocalTransports();
  afterEach(() => local.stopAll());

  test('is reported closed when it is killed, once and without any delay', async () => {
    // Time stops for the node, so the report cannot come from a time-out.
    const clock = new ManualClock();
    const node = await local.start('a', { clock });
    const child = await startChild('b');
    await connectBoth(node, child);
    child.signal('SIGKILL');
    await until(() => node.handler.closed.length > 0, 'the report');
    await pause(300);
    expect(node.handler.closed).toEqual(['b']);
    expect(node.transport.status.peers[0]?.state).toBe('disconnected');
    // The next attempt to connect fails.
    await clock.advance(10_000);
    await until(() => node.handler.unreachable.includes('b'), 'the failed attempt');
  });

  test('is reported closed when only its own connection to this node existed', async () => {
    const node = await local.start('a', { clock: new ManualClock() });
    const child = await startChild('b');
    child.order({ setPeers: [{ id: 'a', address: node.address }] });
    await until(() => child.events.includes('connected'), 'the child to be connected');
    child.signal('SIGKILL');
    await until(() => node.handler.closed.length > 0, 'the report');
    expect(node.handler.closed).toEqual(['b']);
  });

  test('is reported closed when only the connection of this node existed', async () => {
    const node = await local.start('a', { clock: new ManualClock() });
    const child = await startChild('b');
    node.transport.setPeers([{ id: 'b', address: child.address }]);
    await untilConnected(node.transport);
    child.signal('SIGKILL');
    await until(() => node.handler.closed.length > 0, 'the report');
    expect(node.handler.closed).toEqual(['b']);
  });

  test('is reported closed when it stops in order', async () => {
    const node = await local.start('a', { timing: patientTiming });
    const child = await startChild('b');
    await connectBoth(node, child);
    await child.stop();
    await until(() => node.handler.closed.length > 0, 'the report');
    await pause(100);
    expect(node.handler.closed).toEqual(['b']);
  });

  test('is found again on the same port after a restart, and the order starts over', async () => {
    // Time stops for the node, so the new connection cannot come from the next regular dial.
    const node = await local.start('a', { clock: new ManualClock() });
    const child = await startChild('b');
    await connectBoth(node, child);
    const states: string[] = [];
    node.transport.onPeerState((_peer, state) => states.push(state));
    await child.kill();
    await until(() => states.length === 1, 'the disconnection');
    const reborn = new ChildNode('b', child.port, { timing: patientTiming });
    children.push(reborn);
    await reborn.untilListening();
    reborn.order({ setPeers: [{ id: 'a', address: node.address }] });
    await until(() => states.length === 2, 'the new connection');
    expect(states).toEqual(['disconnected', 'connected']);
    node.transport.send('b', { type: 'timeoutNow', term: 1 });
    await until(() => reborn.events.includes('message'), 'a message to the reborn');
    expect(node.handler.closed).toEqual(['b']);
  });

  test('fills a bounded queue when it stops reading, is disconnected, and comes back', async () => {
    const mebibyte = 1024 * 1024;
    const queueBytesMax = 4 * mebibyte;
    const node = await local.start('a', {
      limits: { queueBytesMax },
      timing: { pingIntervalMs: 50, silenceMaxMs: 500 },
    });
    const child = await startChild('b', {});
    await connectBoth(node, child);
    child.signal('SIGSTOP');
    const payload = Buffer.alloc(mebibyte);
    let accepted = 0;
    while (node.transport.sendPeer('b', 1, payload)) {
      accepted++;
      expect(node.transport.status.peers[0]?.pendingBytes).toBeLessThanOrEqual(
        queueBytesMax + mebibyte,
      );
      await pause(1);
    }
    // Sockets and the receive window accept some data, but the queue limits the total.
    expect(accepted).toBeLessThan(40);
    for (let i = 0; i < 40; i++) node.transport.send('b', appendOf(i + 1, payload));
    await until(() => node.handler.unreachable.length > 0, 'the report of dropped messages');
    expect(node.transport.status.peers[0]?.pendingBytes).toBeLessThanOrEqual(
      2 * queueBytesMax + 2 * mebibyte,
    );
    await until(() => node.transport.status.peers[0]?.state === 'disconnected', 'silence');
    expect(node.handler.closed).toEqual([]);
    const closedBefore = child.events.filter((event) => event === 'closed').length;
    child.signal('SIGCONT');
    await untilConnected(node.transport);
    await pause(100);
    // Neither side reports that the other process has ended, because both only redialed.
    expect(node.handler.closed).toEqual([]);
    expect(child.events.filter((event) => event === 'closed').length).toBe(closedBefore);
  });

  test('that was never reached is unreachable, not closed', async () => {
    const node = await local.start('a', { timing: { redialMinMs: 10, redialMaxMs: 20 } });
    const child = await startChild('b');
    const { port } = child;
    await child.kill();
    node.transport.setPeers([{ id: 'b', address: `127.0.0.1:${port}` }]);
    await until(() => node.handler.unreachable.length >= 2, 'two reports');
    expect(node.handler.closed).toEqual([]);
  });
});
