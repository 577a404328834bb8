import { machineAt, parseConfig } from '@kiwi/cluster-config';
import type { Clock } from '@kiwi/kernel';
import { ManualClock } from '@kiwi/kernel/testing';
import type { LinkAddress } from '@kiwi/shard-transport';
import { foundingMap } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { ShardPeers } from '../shard-peers.ts';

/** Three machines, `m1` to `m3`, that have founded a cluster with three shards. */
export const foundedMap: ClusterMap = {
  ...foundingMap(
    [1, 2, 3].map((id) => machineAt({ id, host: `m${id}`, port: 7379 })),
    3,
    3,
  ),
  clusterId: 'cluster',
};

type Handler = (method: string, request: unknown) => unknown;

/** Machines whose calls to each other travel as JSON, and take a millisecond of virtual time. */
export class VirtualMachines {
  readonly time = new ManualClock();
  readonly clock: Clock = {
    now: () => this.time.now(),
    wallClock: () => this.time.now(),
    schedule: (delayMs, callback) => this.time.schedule(delayMs, callback),
    atEndOfTurn: (task) => void this.time.schedule(0, task),
  };
  /** What answers at each host. A call to any other host fails at its time-out. */
  readonly hosts = new Map<string, Handler>();
  /** The hosts whose links count as failed. */
  readonly failedHosts = new Set<string>();
  /** Each call so far, as `m1 gossip m2`. */
  readonly calls: string[] = [];

  /** Creates what a machine knows. It answers gossip. */
  start(id: number, map = foundedMap, host = `m${id}`): ShardPeers {
    const argv = [
      '--cluster-enabled=true',
      '--cluster-shards=3',
      '--cluster-secret=secret-of-the-members',
      `--cluster-node-id=${id}`,
      `--cluster-members=${id}:${host}:7379`,
    ];
    const call = async (to: LinkAddress, method: string, request: unknown, timeoutMs: number) => {
      this.calls.push(`${host} ${method} ${to.host}`);
      const handler = this.hosts.get(to.host);
      await this.time.sleep(handler === undefined ? timeoutMs : 1);
      if (handler === undefined) throw new Error(`${to.host} did not answer in time`);
      return copyOf(await handler(method, copyOf(request)));
    };
    const peers = new ShardPeers(
      parseConfig({ env: {}, argv }),
      map,
      {
        call,
        hasFailed: (to) => this.failedHosts.has(to.host),
      },
      0,
    );
    this.hosts.set(host, (_, request) => peers.merge(request as ClusterMap));
    return peers;
  }
}

function copyOf(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}
