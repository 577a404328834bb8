import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';

interface Options {
  readonly founders: string;
  readonly restores?: boolean;
  readonly standbyOf?: string;
}

/** Adds the internal commands of the Helm chart. The pod's variables have the credentials. */
export function addPodCommands(program: Command, environment: CliEnvironment): void {
  const { stdout, stderr } = environment;
  const pod = program.command('pod', { hidden: true });
  const command = (name: string) =>
    pod.command(name).requiredOption('--founders <list>', 'the addresses of the first three pods');
  const load = async ({ founders, standbyOf }: Options) => {
    const { targetAt } = await import('../node/target.ts');
    const own = await (await import('../node/find-node.ts')).findNode({}, environment);
    const targetsOf = (list?: string) => list?.split(',').map((one) => targetAt(own, one)) ?? [];
    return {
      targets: targetsOf(founders),
      main: targetsOf(standbyOf),
      ...(await import('../commands/pod.ts')),
    };
  };
  // The status over HTTP does not name the cluster, so this asks as a member would.
  const clusterIdAt = async (address: string): Promise<string> => {
    const { loadClientConfiguration } = await import('../load-configuration.ts');
    const file = environment.env['KIWI_CONFIG'] ?? null;
    const nodes = await environment.remoteNodes(await loadClientConfiguration(file, environment));
    const identity = await nodes.identify(address).catch(() => null);
    return identity?.clusterId ?? '';
  };

  command('plan <ordinal> <volume>')
    .option('--restores', 'a new cluster begins with a backup')
    .option('--standby-of <list>', 'the addresses of pods at the main site')
    .action(async (ordinal: string, volume: string, options: Options) => {
      const { targets, main, planPod } = await load(options);
      const self = { ordinal: Number(ordinal), restores: options.restores === true };
      const peers = { founders: targets, main, clusterIdAt };
      stdout.write(`${(await planPod(peers, self, volume, stderr)).join(' ')}\n`);
    });
  command('settle <ordinal>').action(async (ordinal: string, options: Options) => {
    const { targets, settlePod } = await load(options);
    await settlePod(targets, Number(ordinal), stderr);
  });
  command('shrink <host>').action(async (host: string, options: Options) => {
    const { shrink } = await import('../commands/pod.ts');
    await shrink(async () => (await load(options)).targets, host, stderr);
  });
}
