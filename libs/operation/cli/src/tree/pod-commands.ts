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

  command('plan <ordinal> <volume>')
    .option('--restores', 'a new cluster begins with a backup')
    .option('--standby-of <list>', 'the addresses of pods at the main site')
    .action(async (ordinal: string, volume: string, options: Options) => {
      const { targets, main, planPod } = await load(options);
      const self = { ordinal: Number(ordinal), restores: options.restores === true };
      stdout.write(`${(await planPod(targets, main, self, volume, stderr)).join(' ')}\n`);
    });
  command('settle <ordinal>').action(async (ordinal: string, options: Options) => {
    const { targets, settlePod } = await load(options);
    await settlePod(targets, Number(ordinal), stderr);
  });
  command('shrink <host>').action(async (host: string, options: Options) => {
    const { targets, shrink } = await load(options);
    await shrink(targets, host, stderr);
  });
}
