import type { Command } from 'commander';

/** Lists the commands for users. The internal ones are hidden. */
export function publicCommands(program: Command): readonly Command[] {
  // Commander adds its own command `help` to the visible ones.
  const visible = program.createHelp().visibleCommands(program);
  return program.commands.filter((command) => visible.includes(command));
}
