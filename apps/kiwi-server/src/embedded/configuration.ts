import { resolve } from 'node:path';
import { parseCommandLine, parseConfig, settingPathOf } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { parameterRules } from '../assembly/server-settings.ts';
import { badOption } from './options.ts';
import type { Plan } from './options.ts';

export const host = '127.0.0.1';

/** No real directory can have this path, so a node in memory cannot write a file by mistake. */
const inMemory = '/dev/null/kiwi';

/** Tests should not wait long for a failover, and there is no slow network to allow for. */
const quickElections = [
  '--cluster-heartbeat-interval-ms=50',
  '--cluster-election-timeout-min-ms=300',
  '--cluster-election-timeout-max-ms=600',
];

const byOptions = 'it follows from the options and from which function you call';
const refused: Readonly<Record<string, string>> = {
  'server.port': 'use the option port, or ports for a cluster',
  'server.binding': `the node listens on ${host}, and server-extra-bindings adds addresses`,
  'server.tcp': 'the URL needs a port',
  'cluster.data_dir': 'use the option dataDirectory',
  'cluster.enabled': byOptions,
  'cluster.node_id': byOptions,
  'cluster.members': byOptions,
  'cluster.join': byOptions,
  'cluster.standby': byOptions,
  'cluster.shards': 'each shard needs a process of its own; use "kiwi serve"',
};
const sharedAddress = 'all nodes would listen on the same address';
const refusedInCluster = {
  'server.raft_port': sharedAddress,
  'server.admin_port': sharedAddress,
  'server.unix_socket': sharedAddress,
  'tls.port': sharedAddress,
};

const refusedInMemory = { 'cluster.log_engine': 'it needs the option dataDirectory' };

/** The configuration of one node. It takes nothing from the host's arguments or environment. */
export function configurationOf(plan: Plan, ports: readonly number[], id: number): Configuration {
  const members = ports.map((port, i) => `${i + 1}:${host}:${port}`);
  const ofCluster = [`--node-id=${id}`, `--cluster-members=${members.join()}`, ...quickElections];
  const own = [
    `--server-port=${ports[id - 1]}`,
    `--server-binding=${host}`,
    // The host may change its working directory later.
    `--cluster-data-dir=${resolve(plan.dataDirectory ?? inMemory)}`,
    `--cluster-enabled=${plan.isCluster}`,
    ...(plan.isCluster ? ofCluster : []),
  ];
  return parseConfig({ env: {}, argv: [...own, ...flagsOf(plan)], parameterRules });
}

function flagsOf({ settings = {}, isCluster, dataDirectory }: Plan): readonly string[] {
  const reasons: typeof refused = {
    ...refused,
    ...(isCluster && refusedInCluster),
    ...(dataDirectory === undefined && refusedInMemory),
  };
  return Object.entries(settings).map(([name, value]) => {
    const flag = `--${name}=${value}`;
    const { action, configFile } = parseCommandLine([flag]);
    const isCommand = action !== 'run' || configFile !== null;
    const reason = isCommand ? 'only the program kiwi has it' : reasons[settingPathOf(name) ?? ''];
    if (reason !== undefined) throw badOption(`The setting ${name} is not available: ${reason}.`);
    return flag;
  });
}
