import {
  helpText,
  parseCommandLine,
  printConfiguration,
  sampleConfiguration,
} from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';
import { loadConfiguration } from '../load-configuration.ts';
import { refuseUnknownCommand } from '../unknown-command.ts';

const exitCodes =
  'Exit codes: 0 = success or a graceful shutdown, 1 = an invalid configuration or another error.';

/**
 * Runs a node, or does what a flag such as `--check-config` asks for.
 *
 * @param commands all commands, because `kiwi --help` and a mistyped command end up here
 */
export async function serve(
  flags: readonly string[],
  commands: readonly Command[],
  environment: CliEnvironment,
): Promise<void> {
  const { env, stdout } = environment;
  const names = commands.map((command) => command.name());
  refuseUnknownCommand(flags[0], names);
  const { action, configFile } = parseCommandLine(flags, env);
  const load = () => loadConfiguration(configFile, flags, environment);
  switch (action) {
    case 'help':
      return stdout.write(`${commandsText(commands)}\n${helpText()}\n${exitCodes}\n`);
    case 'version':
      return stdout.write(`kiwi ${release}\n`);
    case 'sample-config':
      return stdout.write(sampleConfiguration());
    case 'check-config': {
      const configuration = await load();
      const notices = [...configuration.notices, ...(await environment.checkFiles(configuration))];
      const lines = [...notices, `${configFile ?? 'the configuration'} is valid`];
      return stdout.write(`${lines.join('\n')}\n`);
    }
    case 'print-config':
      return stdout.write(printConfiguration(await load()));
    case 'run':
      return environment.serve({ configuration: await load(), configFile, reload: load });
  }
}

function commandsText(commands: readonly Command[]): string {
  const lines = commands.map((command) => `  ${command.name().padEnd(12)}${command.description()}`);
  return `Commands (run "kiwi <command> --help" for details):\n${lines.join('\n')}\n`;
}
