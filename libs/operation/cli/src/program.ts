import { KiwiError, StorageError } from '@kiwi/kernel';
import { Command, CommanderError } from 'commander';
import type { CliEnvironment } from './cli-environment.ts';
import { CliError, UnreachableError } from './cli-error.ts';
import { addClusterCommands } from './tree/cluster-commands.ts';
import { addCompletionCommand } from './tree/completion-command.ts';
import { addDataCommands } from './tree/data-commands.ts';
import { addNodeCommands } from './tree/node-commands.ts';
import { addPodCommands } from './tree/pod-commands.ts';

/**
 * Runs a command line of `kiwi` and returns the exit code. It prints errors that users can correct,
 * and throws all others.
 *
 * Every start loads the tree of commands, so each command imports its code only when it runs.
 */
export async function runCommand(
  argv: readonly string[],
  environment: CliEnvironment,
): Promise<number> {
  const { stdout, stderr } = environment;
  let exitCode = 0;
  const program = new Command('kiwi').enablePositionalOptions().exitOverride();
  program.configureOutput({
    writeOut: (text) => stdout.write(text),
    writeErr: (text) => stderr.write(text),
    // Commander repeats an unknown option with its value, which may be a password.
    outputError: (text, write) =>
      write(text.replace(/(unknown option '(?:--[\w-]*|-.)).*'/, "$1'")),
  });
  addNodeCommands(program, argv[0] === 'serve' ? argv.slice(1) : argv, environment);
  addClusterCommands(program, environment, (code) => (exitCode = code));
  addDataCommands(program, environment);
  addPodCommands(program, environment);
  addCompletionCommand(program, environment);

  try {
    // Only the first word can name a command, so `kiwi --requirepass status` starts a node.
    const isNamed = program.commands.some((command) => command.name() === argv[0]);
    await program.parseAsync(isNamed ? argv : ['serve', ...argv], { from: 'user' });
    return exitCode;
  } catch (error) {
    // Commander has printed the message of its own errors.
    if (error instanceof CommanderError) return error.exitCode;
    if (!(error instanceof CliError || error instanceof KiwiError)) throw error;
    // The manual's procedures for stored data begin with the code.
    const code = error instanceof StorageError ? ` (${error.code})` : '';
    stderr.write(`kiwi: ${error.message}${code}\n`);
    return error instanceof UnreachableError ? 2 : 1;
  }
}
