import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';

interface Options {
  readonly founders: string;
  readonly restores?: boolean;
}

/** Adds the internal commands of the Helm chart. The pod's variables have the credentials. */
export function addPodCommands(program: Command, environment: CliEnvironment): void {
  const { stdout, stderr } = environment;
  const pod = program.command('pod', { hidden: true });
  const command = (name: string) =>
    pod.command(name).requiredOption('--founders <list>', 'the addresses of the first three pods');
  const load = async ({ founders }: Options) => {
    const { targetAt } = await import('../node/target.ts');
    const own = await (await import('../node/find-node.ts')).findNode({}, environment);
    const targets = founders.split(',').map((address) => targetAt(own, address));
    return { targets, ...(await import('../commands/pod.ts')) };
  };

  command('plan <ordinal> <volume>')
    .option('--restores', 'a new cluster begins with a backup')
    .action(async (ordinal: string, volume: string, options: Options) => {
      const { targets, planPod } = await load(options);
      const self = { ordinal: Number(ordinal), restores: options.restores === true };
      stdout.write(`${(await planPod(targets, self, volume, stderr)).join(' ')}\n`);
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
