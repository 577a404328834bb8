import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { peerMessage } from './messages/catalog.ts';
import type { CoordinatorLimits } from './coordinator-options.ts';
import { MemoryCluster } from './testing/memory-cluster.ts';

let cluster: MemoryCluster;
const start = async (count: number, limits: Partial<CoordinatorLimits> = {}): Promise<void> => {
  cluster = await MemoryCluster.start(count, limits);
};
afterEach(() => cluster.stop());

describe('a single coordinator', () => {
  it('answers writes and reads in the order in which they were submitted', async () => {
    await start(1);
    const client = cluster.client(await cluster.leader());
    for (const command of [
      ['GET', 'a'],
      ['SET', 'a', '1'],
      ['GET', 'a'],
      ['PING'],
      ['INCR', 'a'],
      ['GET', 'a'],
    ]) {
      client.submit(...command);
    }
    expect(await client.answers()).toBe('$-1\r\n+OK\r\n$1\r\n1\r\n+PING\r\n:2\r\n$1\r\n2\r\n');
  });

  it('forms one batch of the operations that many clients submit in one turn', async () => {
    await start(1);
    const leader = await cluster.leader();
    const clients = Array.from({ length: 50 }, () => cluster.client(leader));
    for (const client of clients) client.submit('INCR', 'n');
    await Promise.all(clients.map((client) => client.answers()));
    expect(leader.coordinator.statistics.batches).toBe(1);
    expect(await clients[0]?.run('GET', 'n')).toBe('$2\r\n50\r\n');
  });

  it('keeps the order of replies of each client under a mixture of reads and writes', async () => {
    await start(1, { batchesInFlightMax: 2, batchOperationsMax: 7 });
    const leader = await cluster.leader();
    const clients = Array.from({ length: 20 }, (_, i) => ({ client: cluster.client(leader), i }));
    await Promise.all(
      clients.map(async ({ client, i }) => {
        let expected = '';
        let value = 0;
        for (let turn = 0; turn < 40; turn++) {
          for (let step = 0; step < 1 + ((turn + i) % 4); step++) {
            const kind = (turn * 7 + step * 3 + i) % 3;
            if (kind === 0) {
              client.submit('INCR', `n${i}`);
              expected += `:${++value}\r\n`;
            } else if (kind === 1) {
              client.submit('GET', `n${i}`);
              const text = String(value);
              expected += value === 0 ? '$-1\r\n' : `$${text.length}\r\n${text}\r\n`;
            } else {
              client.submit('MARK', String(turn));
              expected += `+MARK ${turn}\r\n`;
            }
          }
          if ((turn + i) % 3 === 0) await cluster.sleep(0);
        }
        expect(await client.answers()).toBe(expected);
      }),
    );
  });

  it('answers reads together with a later write of their client, without their own read index', async () => {
    await start(1);
    const leader = await cluster.leader();
    const readPoints = jest.spyOn(leader.raft, 'readIndex');
    const mixed = cluster.client(leader);
    const reading = cluster.client(leader);
    for (const command of [
      ['GET', 'a'],
      ['PING'],
      ['GET', 'b'],
      ['SET', 'a', '1'],
      ['GET', 'a'],
      ['SET', 'b', '2'],
    ]) {
      mixed.submit(...command);
    }
    expect(mixed.pendingInLog).toBe(3);
    await cluster.sleep(0);
    expect(await mixed.answers()).toBe('$-1\r\n+PING\r\n$-1\r\n+OK\r\n$1\r\n1\r\n+OK\r\n');
    expect(mixed.pendingInLog).toBe(0);
    expect(readPoints).not.toHaveBeenCalled();

    reading.submit('GET', 'a');
    mixed.submit('GET', 'b');
    mixed.submit('SET', 'a', '3');
    expect(await reading.answers()).toMatch(/^\$1\r\n[13]\r\n$/);
    expect(await mixed.answers()).toBe('$1\r\n2\r\n+OK\r\n');
    expect(readPoints).toHaveBeenCalledTimes(1);
  });

  it('answers a read as soon as the earlier write of its client is applied, and unblocks the next ones', async () => {
    cluster = await MemoryCluster.start(1, { batchesInFlightMax: 1 }, { diskWriteMs: 5 });
    const client = cluster.client(await cluster.leader());
    const startedMs = cluster.clock.now();
    for (let i = 0; i < 20; i++) {
      client.submit('SET', 'a', String(i));
      await cluster.sleep(0);
      expect(client.pendingInLog).toBe(1);
      client.submit('GET', 'a');
      const text = String(i);
      expect(await client.answers()).toBe(`+OK\r\n$${text.length}\r\n${text}\r\n`);
      expect(client.pendingInLog).toBe(0);
    }
    expect(cluster.clock.now() - startedMs).toBeLessThan(1000);
  });

  it('expires keys through the log, and answers reads only with what the log will confirm', async () => {
    await start(1);
    const leader = await cluster.leader();
    const client = cluster.client(leader);
    await client.run('SET', 'a', '1', 'PX', '50');
    const before = leader.raft.status.lastIndex;
    cluster.wallClocks[0] = 1_800_000_000_060;
    expect(await client.run('GET', 'a')).toBe('$-1\r\n');
    expect(leader.raft.status.appliedIndex).toBeGreaterThan(before);
    cluster.wallClocks[0] = 1_800_000_000_000;
    expect(await client.run('GET', 'a')).toBe('$-1\r\n');
    expect(leader.keyspace.databases[0]?.size).toBe(0);
  });

  it('deletes due keys that nobody reads', async () => {
    await start(1);
    const leader = await cluster.leader();
    await cluster.client(leader).run('SET', 'a', '1', 'PX', '50');
    cluster.wallClocks[0] = 1_800_000_000_060;
    await cluster.sleep(300);
    expect(leader.keyspace.databases[0]?.size).toBe(0);
    expect(leader.coordinator.statistics.expiredKeys).toBe(1);
  });
});

describe('a stopped coordinator', () => {
  it('requests no more read indexes', async () => {
    await start(1);
    const node = await cluster.leader();
    await node.raft.stop();
    let asked = 0;
    const readIndex = node.raft.readIndex.bind(node.raft);
    node.raft.readIndex = () => {
      asked++;
      return readIndex();
    };
    cluster.client(node).submit('GET', 'a');
    await cluster.sleep(50);
    expect(asked).toBeGreaterThan(0);
    await cluster.crash(node);
    asked = 0;
    await cluster.sleep(100);
    expect(asked).toBeLessThan(2);
  });
});

describe('replicas of a cluster', () => {
  it('serve writes and reads on every node', async () => {
    await start(3);
    await cluster.leader();
    const clients = cluster.nodes.map((node) => cluster.client(node));
    for (const [i, writer] of clients.entries()) {
      expect(await writer.run('SET', 'a', String(i))).toBe('+OK\r\n');
      for (const reader of clients) expect(await reader.run('GET', 'a')).toBe(`$1\r\n${i}\r\n`);
    }
  });

  it('report to the leader with each batch that clients are waiting, so that it sends every entry at once', async () => {
    await start(3);
    const leader = await cluster.leader();
    const waiting = jest.spyOn(leader.raft, 'peerAwaits');
    const offered = jest.spyOn(leader.raft, 'offer');
    await cluster.client(leader).run('SET', 'k', 'v');
    expect(waiting).not.toHaveBeenCalled();
    const follower = await cluster.follower();
    offered.mockClear();
    await cluster.client(follower).run('SET', 'k', 'w');
    expect(waiting.mock.calls).toEqual([[follower.id]]);
    const [told, appended] = [waiting, offered].map((spy) => spy.mock.invocationCallOrder[0] ?? 0);
    expect(told).toBeLessThan(appended ?? 0);
  });

  it('apply a batch once even if its messages are lost', async () => {
    await start(3);
    const client = cluster.client(await cluster.follower());
    // At most two losses in a row, because each costs two seconds until the batch is sent again.
    const isLost = [true, true, false, true, false, false, true, false];
    let sent = 0;
    cluster.peers.drop = (_from, _to, kind) =>
      kind === peerMessage.batch.kind && isLost[sent++ % isLost.length] === true;
    for (let i = 1; i <= 8; i++) client.submit('INCR', 'n');
    expect(await client.answers()).toBe(':1\r\n:2\r\n:3\r\n:4\r\n:5\r\n:6\r\n:7\r\n:8\r\n');
    expect(sent).toBeGreaterThan(1);
    cluster.peers.drop = () => false;
    expect(await client.run('INCR', 'n')).toBe(':9\r\n');
  });

  it.each([
    ['the first of a term', 0],
    ['a later one', 1],
  ])('continue when one of several batches is lost: %s', async (_which, before) => {
    await start(3, { batchOperationsMax: 1 });
    const client = cluster.client(await cluster.follower());
    for (let i = 0; i < before; i++) await client.run('SET', 'a', '1');
    let dropped = 0;
    cluster.peers.drop = (_from, _to, kind) => kind === peerMessage.batch.kind && dropped++ === 0;
    for (let i = 0; i < 8; i++) client.submit('INCR', 'n');
    expect(await client.answers()).toBe(':1\r\n:2\r\n:3\r\n:4\r\n:5\r\n:6\r\n:7\r\n:8\r\n');
    expect(dropped).toBeGreaterThan(1);
  });

  it('send operations that the full queue rejected once it has room, even without further operations', async () => {
    await start(3);
    const client = cluster.client(await cluster.follower());
    cluster.peers.full = () => true;
    client.submit('INCR', 'n');
    await cluster.sleep(50);
    cluster.peers.full = () => false;
    const startedMs = cluster.clock.now();
    expect(await client.answers()).toBe(':1\r\n');
    expect(cluster.clock.now() - startedMs).toBeLessThan(1_000);
  });

  it('continue when a peer sends an unknown message', async () => {
    await start(3);
    const leader = await cluster.leader();
    const peer = cluster.peers.channel('9');
    for (const bytes of [0, 10, 48, 100]) {
      peer.send(leader.id, peerMessage.batch.kind, new Uint8Array(bytes).fill(7));
    }
    await cluster.sleep(50);
    expect(await cluster.client(leader).run('INCR', 'n')).toBe(':1\r\n');
    expect(leader.raft.status.failed).toBeNull();
  });

  it('hide the loss of the leader from clients: each increment counts once', async () => {
    await start(3);
    const leader = await cluster.leader();
    const survivors = cluster.nodes.filter((node) => node !== leader);
    const clients = survivors.flatMap((node) => [cluster.client(node), cluster.client(node)]);
    let sent = 0;
    let stop = false;
    const load = Promise.all(
      clients.map(async (client) => {
        while (!stop) {
          for (let i = 0; i < 10; i++) client.submit('INCR', 'n');
          sent += 10;
          expect(await client.answers()).toMatch(/^(:\d+\r\n){10}$/);
        }
      }),
    );
    await cluster.sleep(100);
    await cluster.crash(leader);
    await cluster.leader();
    await cluster.sleep(200);
    stop = true;
    await load;
    const total = await clients[0]?.run('GET', 'n');
    expect(total).toBe(`$${String(sent).length}\r\n${sent}\r\n`);
  });

  it('report an operation as not executed or unknown when there is no majority', async () => {
    await start(3, { requestTimeoutMs: 400 });
    const leader = await cluster.leader();
    const client = cluster.client(leader);
    expect(await client.run('SET', 'a', '1')).toBe('+OK\r\n');
    for (const node of cluster.nodes.filter((one) => one !== leader)) await cluster.crash(node);
    client.submit('SET', 'a', '2');
    client.submit('GET', 'a');
    client.submit('MARK');
    expect(await client.answers()).toMatch(
      /^-INDETERMINATE [^\r]*\r\n-CLUSTERDOWN [^\r]*\r\n\+MARK\r\n$/,
    );
    while (leader.coordinator.isLeader) await cluster.sleep(10);
    expect(await client.run('SET', 'a', '3')).toMatch(/^-CLUSTERDOWN /);
  });
});
