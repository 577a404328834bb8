import { afterEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import type { NodeView } from '../../node-view.ts';
import { memberView } from '../../testing/member-view.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { clusterNodeId } from '../cluster/topology.ts';

const silent = { reachable: false, reachableSinceMs: 1 };

/** The fields that Redis 7.2.4 shows of each kind, in its order. */
const common =
  'name ip port runid flags link-pending-commands link-refcount last-ping-sent ' +
  'last-ok-ping-reply last-ping-reply down-after-milliseconds';
const role = 'info-refresh role-reported role-reported-time';
const fieldsOf = {
  master: `${common} ${role} config-epoch num-slaves num-other-sentinels quorum failover-timeout parallel-syncs`,
  replica: `${common} ${role} master-link-down-time master-link-status master-host master-port slave-priority slave-repl-offset replica-announced`,
  sentinel: `${common} last-hello-message voted-leader voted-leader-epoch`,
};

describe('SENTINEL', () => {
  let server: MemoryServer;
  let client: RespClient;

  const start = async (view: Partial<NodeView>, sentinelName = 'mymaster'): Promise<void> => {
    server = await MemoryServer.start({
      view: { clustered: true, ...view },
      settings: { sentinelName },
    });
    client = await server.connect();
  };
  afterEach(async () => {
    await client.close();
    await server.stop();
  });

  const ask = async (...args: string[]): Promise<unknown> => {
    const reply = await client.command('SENTINEL', ...args);
    return reply.type === 'error' ? reply.line : plainReply(reply);
  };
  /** The instances in a reply, and the names of their fields. */
  const list = async (...args: string[]) => {
    const flat = (await ask(...args)) as string[][];
    return flat.map((items) => {
      const names = items.filter((_, i) => i % 2 === 0);
      const fields = Object.fromEntries(names.map((name, i) => [name, items[2 * i + 1]]));
      return { names: names.join(' '), fields };
    });
  };

  it('shows the leader as the master, and the other members as replicas and Sentinels', async () => {
    await start({ leader: '2', members: [memberView('1'), memberView('2'), memberView('3')] });
    expect(await ask('GET-MASTER-ADDR-BY-NAME', 'any-name')).toEqual(['host2', '7002']);

    const [master] = await list('MASTERS');
    expect(master?.names).toBe(fieldsOf.master);
    expect(master?.fields).toMatchObject({
      name: 'mymaster',
      ip: 'host2',
      port: '7002',
      flags: 'master',
      'num-slaves': '2',
      'num-other-sentinels': '2',
      quorum: '2',
    });
    expect(await ask('MASTER', 'cache')).toEqual(expect.arrayContaining(['name', 'cache']));

    const replicas = await list('REPLICAS', 'mymaster');
    expect(replicas.map(({ names }) => names)).toEqual([fieldsOf.replica, fieldsOf.replica]);
    expect(replicas.map(({ fields }) => fields['name'])).toEqual(['host1:7001', 'host3:7003']);
    expect(replicas[0]?.fields).toMatchObject({ 'master-host': 'host2', 'master-port': '7002' });
    expect(await ask('SLAVES', 'mymaster')).toHaveLength(2);

    const sentinels = await list('SENTINELS', 'mymaster');
    expect(sentinels.map(({ names }) => names)).toEqual([fieldsOf.sentinel, fieldsOf.sentinel]);
    expect(sentinels.map(({ fields }) => fields['name'])).toEqual(['2', '3'].map(clusterNodeId));
    expect(await ask('MYID')).toBe(clusterNodeId('1'));
  });

  it.each([
    ['every member has one', 9003, ['host2:9002', 'host3:9003']],
    ['one has not connected', null, ['host2:9002', 'host3:7003']],
    ['one has none', 0, ['host2:7002', 'host3:7003']],
  ])('chooses between main ports and replica ports when %s', async (_, replicaPort, names) => {
    const members = [9001, 9002, replicaPort].map((one, i) =>
      memberView(`${i + 1}`, { replicaPort: one }),
    );
    await start({ leader: '1', members });
    const replicas = await list('REPLICAS', 'mymaster');
    expect(replicas.map(({ fields }) => `${fields['ip']}:${fields['port']}`)).toEqual(names);
    expect(await ask('GET-MASTER-ADDR-BY-NAME', 'mymaster')).toEqual(['host1', '7001']);
  });

  it('shows the same offsets as INFO', async () => {
    await start({
      leader: '1',
      members: [memberView('1'), memberView('2', { ackedIndex: 1, replicaPort: 9002 })],
    });
    const offsets = async () => {
      const info = String(plainReply(await client.command('INFO', 'replication')));
      const [replica] = await list('REPLICAS', 'mymaster');
      return [replica?.fields['slave-repl-offset'], /^slave0:.*,offset=(\d+),/m.exec(info)?.[1]];
    };
    expect(await offsets()).toEqual(['1', '1']);
    // From now on, offsets are those of the stream to Redis replicas.
    await server.redis.context.coordinator.prolongEffects('a'.repeat(40), 60_000);
    await client.command('SET', 'key', 'value');
    const [shown, expected] = await offsets();
    expect(Number(expected)).toBeGreaterThan(1);
    expect(shown).toBe(expected);
  });

  it('marks members that are down', async () => {
    await start({
      leader: '1',
      members: [memberView('1'), memberView('2', silent), memberView('3')],
    });
    const [down, up] = await list('REPLICAS', 'mymaster');
    expect(down?.fields).toMatchObject({
      flags: 's_down,slave,disconnected',
      'master-link-status': 'err',
    });
    expect(Number(down?.fields['s-down-time'])).toBeGreaterThan(0);
    expect(up?.fields).toMatchObject({ flags: 'slave', 'master-link-status': 'ok' });
    expect(await ask('CKQUORUM', 'mymaster')).toMatch(/^OK 2 usable Sentinels\. /);
  });

  it('has no address without a leader', async () => {
    const members = [memberView('1'), memberView('2', silent), memberView('3', silent)];
    await start({ leader: null, members });
    expect(await ask('GET-MASTER-ADDR-BY-NAME', 'mymaster')).toBeNull();
    expect(await ask('MASTERS')).toEqual([]);
    expect(await ask('MASTER', 'mymaster')).toBe('CLUSTERDOWN No leader is known at present');
    expect(await ask('CKQUORUM', 'mymaster')).toMatch(/^NOQUORUM 1 usable Sentinels\. /);
  });

  it('shows the configured name to clients that do not say theirs', async () => {
    await start({ leader: '1', members: [memberView('1')] }, 'cache');
    const [master] = await list('MASTERS');
    expect(master?.fields['name']).toBe('cache');
  });

  it('refuses what cannot be a name, and unknown subcommands', async () => {
    await start({});
    expect(await ask('GET-MASTER-ADDR-BY-NAME', 'two words')).toBe(
      'ERR No such master with that name',
    );
    expect(await ask('FAILOVER', 'mymaster')).toMatch(/^ERR SENTINEL FAILOVER is not supported: /);
    expect(await ask('nosuch')).toBe("ERR unknown subcommand 'nosuch'. Try SENTINEL HELP.");
    expect(await ask('MASTER')).toBe("ERR wrong number of arguments for 'sentinel|master' command");
  });
});
