import { KiwiError } from '@kiwi/kernel';
import { Command, CommanderError } from 'commander';
import { CliError, UnreachableError } from './cli-error.ts';
import { commandSummaries, serverCommandSummaries } from './command-summaries.ts';
import type { CommandName } from './command-summaries.ts';
import { makeBackup } from './commands/backup.ts';
import { addMember, removeMember, transferLeadership } from './commands/change-members.ts';
import { runDoctor } from './commands/doctor.ts';
import { listMembers } from './commands/list-members.ts';
import { rebalance } from './commands/rebalance.ts';
import { showStatus } from './commands/status.ts';
import { completionScript, shells } from './completion/completion-script.ts';
import type { CompletedCommand, Shell } from './completion/completion-script.ts';
import { findNode } from './node/find-node.ts';
import type { NodeSources } from './node/find-node.ts';
import { localNode } from './node/named-node.ts';
import type { NodeOptions } from './node/named-node.ts';
import type { Target } from './node/target.ts';
import type { Output } from './output.ts';

interface Options extends NodeOptions {
  readonly json?: boolean;
}

export interface Surroundings extends NodeSources {
  readonly stdout: Output;
  readonly stderr: Output;
}

const exitCodes = `
Exit codes: 0 = well, 1 = a problem or a refusal, 2 = no node answers.`;

const nodeHelp = `
Without --address and --config, KIWI_URL names the node, or the variables that configure one, such
as KIWI_CONFIG. The default is ${localNode}.
${exitCodes}`;

/** Runs `kiwi <command> …` and returns the exit code. */
export async function runCommand(
  argv: readonly string[],
  { stdout, stderr, ...sources }: Surroundings,
): Promise<number> {
  let exitCode = 0;
  const program = new Command('kiwi');
  program.exitOverride().configureOutput({
    writeOut: (text) => stdout.write(text),
    writeErr: (text) => stderr.write(text),
  });

  const command = (name: CommandName): Command =>
    program.command(name).description(commandSummaries[name]);
  const clusterCommand = (name: CommandName): Command =>
    command(name)
      .option('-a, --address <address>', 'any member: host:port or redis://user:password@host:port')
      .option('-c, --config <file>', 'the configuration of a node, which has address and password')
      .option('--json', 'print JSON for programs')
      .addHelpText('after', nodeHelp);
  const target = (options: Options): Promise<Target> => findNode(options, sources);

  clusterCommand('status').action(async (options: Options) =>
    showStatus(await target(options), options.json === true, stdout),
  );
  clusterCommand('members').action(async (options: Options) =>
    listMembers(await target(options), options.json === true, stdout),
  );
  clusterCommand('doctor').action(async (options: Options) => {
    exitCode = await runDoctor(await target(options), options.json === true, stdout);
  });
  clusterCommand('add')
    .argument('<host:port>', 'where the other members reach the new node')
    .action(async (address: string, options: Options) =>
      addMember(await target(options), address, options.json === true, stdout),
    );
  clusterCommand('remove')
    .argument('<id>', 'the id of the member')
    .action(async (id: string, options: Options) =>
      removeMember(await target(options), id, options.json === true, stdout),
    );
  clusterCommand('rebalance')
    .option('--dry-run', 'move nothing; show what would move')
    .action(async (options: Options & { readonly dryRun?: boolean }) => {
      const how = { isDryRun: options.dryRun === true, isJson: options.json === true };
      await rebalance(await target(options), how, { stdout, stderr });
    });
  clusterCommand('transfer')
    .argument('[id]', 'the id of the new leader; default: the most up-to-date voter')
    .action(async (id: string | undefined, options: Options) =>
      transferLeadership(await target(options), id, options.json === true, stdout),
    );
  clusterCommand('backup').action(async (options: Options) =>
    makeBackup(await target(options), options.json === true, stdout),
  );
  command('completion')
    .addArgument(program.createArgument('<shell>', 'your shell').choices(shells))
    .addHelpText('after', '\nFor example, in ~/.bashrc: source <(kiwi completion bash)')
    .action(async (shell: Shell) => {
      // Loaded only when needed, because the other commands should answer at once.
      const { serveFlags } = await import('./completion/serve-flags.ts');
      const commands = completedCommands(program, serveFlags);
      stdout.write(completionScript(shell, commands));
    });

  try {
    await program.parseAsync(argv, { from: 'user' });
    return exitCode;
  } catch (error) {
    // Commander has printed the message of its own errors.
    if (error instanceof CommanderError) return error.exitCode;
    if (!(error instanceof CliError || error instanceof KiwiError)) throw error;
    stderr.write(`kiwi: ${error.message}\n`);
    return error instanceof UnreachableError ? 2 : 1;
  }
}

/** Everything that can follow `kiwi`, for the shells. */
function completedCommands(
  program: Command,
  serverFlags: readonly string[],
): readonly CompletedCommand[] {
  const own = program.commands.map((command) => ({
    name: command.name(),
    summary: command.description(),
    words: [
      ...command.options.flatMap(({ long }) => long ?? []),
      '--help',
      ...command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
    ],
  }));
  const others = Object.entries(serverCommandSummaries).map(([name, summary]) => ({
    name,
    summary,
    words: name === 'serve' ? serverFlags : ['--help'],
  }));
  return [...others, ...own];
}
