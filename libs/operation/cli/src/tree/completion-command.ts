import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';
import { completionScript, shells } from '../completion/completion-script.ts';
import type { Shell } from '../completion/completion-script.ts';

const help = `
For example, in ~/.bashrc: source <(kiwi completion bash)

Exit codes: 0 = success, 1 = an unknown shell.`;

/** Adds `completion`, which takes its words from the tree of commands. */
export function addCompletionCommand(program: Command, { stdout }: CliEnvironment): void {
  program
    .command('completion')
    .description('Prints a completion script for bash, zsh or fish.')
    .addArgument(program.createArgument('<shell>', 'your shell').choices(shells))
    .addHelpText('after', help)
    .action(async (shell: Shell) => {
      const { serveFlags } = await import('../completion/serve-flags.ts');
      const commands = publicCommands(program).map((command) => ({
        name: command.name(),
        summary: command.description(),
        words: command.name() === 'serve' ? serveFlags : wordsOf(command),
      }));
      stdout.write(completionScript(shell, commands));
    });
}

function wordsOf({ options, registeredArguments }: Command): readonly string[] {
  return [
    ...options.flatMap(({ long }) => long ?? []),
    '--help',
    ...registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
  ];
}

/** Lists the commands for users. The internal ones are hidden. */
export function publicCommands(program: Command): readonly Command[] {
  // Commander adds its own command `help` to the visible ones.
  const visible = program.createHelp().visibleCommands(program);
  return program.commands.filter((command) => visible.includes(command));
}
