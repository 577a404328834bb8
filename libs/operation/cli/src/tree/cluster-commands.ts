import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';
import type { ReshardFlags } from '../commands/reshard.ts';
import type { NodeOptions } from '../node/named-node.ts';
import { printer } from '../output.ts';
import { withNodeOptions } from './node-options.ts';

interface Options extends NodeOptions {
  readonly json?: boolean;
  readonly dryRun?: boolean;
  readonly finalize?: boolean;
}

const exitCodes =
  '\nExit codes: 0 = success, 1 = a problem or a rejected request, 2 = no node is reachable.';
const reshardHelp = `It also exits with 1 if someone stops the resharding, and with 3 if interrupted.
The cluster finishes resharding by itself, even after an interruption or a crash.`;

/** Adds the commands that use the HTTP API of a running cluster. */
export function addClusterCommands(
  program: Command,
  environment: CliEnvironment,
  setExitCode: (code: number) => void,
): void {
  const { stdout } = environment;
  const command = (name: string, summary: string): Command =>
    withNodeOptions(program.command(name).description(summary))
      .option('--json', 'print the result as JSON')
      .addHelpText('after', exitCodes);
  const target = async (options: Options) =>
    (await import('../node/find-node.ts')).findNode(options, environment);

  command('status', 'Shows roles, replication lag, memory, disk and backup status.').action(
    async (options: Options) => {
      const { showStatus } = await import('../commands/status.ts');
      await showStatus(await target(options), printer(stdout, options));
    },
  );
  command('members', 'Lists the members of a cluster.').action(async (options: Options) => {
    const { listMembers } = await import('../commands/list-members.ts');
    await listMembers(await target(options), printer(stdout, options));
  });
  command('doctor', 'Checks a cluster for problems and suggests fixes.').action(
    async (options: Options) => {
      const { runDoctor } = await import('../commands/doctor.ts');
      setExitCode(await runDoctor(await target(options), printer(stdout, options)));
    },
  );
  command('add', 'Adds a node to a cluster.')
    .argument('<host:port>', 'the address at which other members reach the new node')
    .action(async (address: string, options: Options) => {
      const { addMember } = await import('../commands/change-members.ts');
      await addMember(await target(options), address, printer(stdout, options));
    });
  command('remove', 'Removes a member from a cluster.')
    .argument('<id>', 'the id of the member')
    .action(async (id: string, options: Options) => {
      const { removeMember } = await import('../commands/change-members.ts');
      await removeMember(await target(options), id, printer(stdout, options), environment.stderr);
    });
  command('rebalance', 'Distributes the shards evenly across the machines.')
    .option('--dry-run', 'only show what would move')
    .action(async (options: Options) => {
      const { rebalance } = await import('../commands/rebalance.ts');
      const print = printer(stdout, options);
      await rebalance(await target(options), options.dryRun === true, print, environment.stderr);
    });
  command('reshard', 'Changes the number of shards without downtime (resharding).')
    .argument('[shards]', 'the new shard count; omit it to watch a resharding in progress')
    .option('--dry-run', 'only show what would move, and which commands would break')
    .option(
      '--force',
      'proceed even if it breaks cross-slot commands or scripts, affects consumer groups of ' +
        'feeds, evicts keys, or pauses heavy slots of up to 64 MiB',
    )
    .option('--allow-divided', 'accept that commands such as MGET are atomic only within a shard')
    .option('--allow-pause', 'also migrate heavy slots, pausing their writes while they are copied')
    .option('--stop', 'stop resharding; migrated slots stay where they are')
    .addHelpText('after', reshardHelp)
    .action(async (shards: string | undefined, options: Options & ReshardFlags) => {
      const { orderOf, reshard } = await import('../commands/reshard.ts');
      const order = orderOf(shards, options);
      setExitCode(
        await reshard(await target(options), order, printer(stdout, options), environment),
      );
    });
  const pinning = (change: 'pin' | 'unpin') => async (db: string | undefined, options: Options) => {
    const { changePinned } = await import('../commands/pin.ts');
    await changePinned(await target(options), change, db, printer(stdout, options));
  };
  command('pin', 'Keeps all keys of a database in shard 0, for example for job queues.')
    .argument(
      '[database]',
      'the database number, or omit it to list the pinned ones; with several shards, the ' +
        'database must be empty',
    )
    .action(pinning('pin'));
  command('unpin', 'Spreads the keys of a pinned database over all shards.')
    .argument('<database>', 'the database number; with several shards, it must be empty')
    .action(pinning('unpin'));
  command('transfer', 'Transfers leadership to another member.')
    .argument('[id]', 'the id of the new leader; default: the most up-to-date voter')
    .action(async (id: string | undefined, options: Options) => {
      const { transferLeadership } = await import('../commands/change-members.ts');
      await transferLeadership(await target(options), id, printer(stdout, options));
    });
  command('switchover', 'Moves the voters to the standby site, or back, without losing a write.')
    .argument('<ids...>', 'the new voters, such as 4,5,6; all other members become standbys')
    .option('--dry-run', 'only check that it is possible')
    .action(async (ids: string[], options: Options) => {
      const { switchOver } = await import('../commands/switchover.ts');
      const print = printer(stdout, options);
      const isDryRun = options.dryRun === true;
      await switchOver(await target(options), ids, isDryRun, print, environment.stderr);
    });
  command('upgrade', 'Shows the releases of the nodes, and whether you can roll back.')
    .option('--finalize', 'enable the features of this release, which ends the way back')
    .action(async (options: Options) => {
      const { upgrade } = await import('../commands/upgrade.ts');
      await upgrade(await target(options), options.finalize === true, printer(stdout, options));
    });
  command('backup', 'Checks the backup and brings it up to date.').action(
    async (options: Options) => {
      const { makeBackup } = await import('../commands/backup.ts');
      await makeBackup(await target(options), printer(stdout, options));
    },
  );
}
