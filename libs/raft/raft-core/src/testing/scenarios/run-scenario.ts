import { messageOf } from '../../errors.ts';
import { clusterCommands, diskCommands } from './commands/cluster-commands.ts';
import { expressionOf } from './commands/command.ts';
import { networkCommands } from './commands/network-commands.ts';
import { requestCommands } from './commands/request-commands.ts';
import type { Part } from './scenario-file.ts';
import { World } from './world.ts';

/** Executes the commands of a scenario in a new world. Returns the transcript of each. */
export function runScenario(name: string, parts: readonly Part[]): readonly (readonly string[])[] {
  let world = new World();
  const transcripts: (readonly string[])[] = [];
  for (const part of parts) {
    if (part.type === 'prose') continue;
    try {
      if (part.command === 'begin again') world = new World();
      else runCommand(world, part.command);
    } catch (error) {
      const reason = messageOf(error);
      throw new Error(`${name}:${part.line}: ${part.command}: ${reason}`, { cause: error });
    }
    transcripts.push(world.transcript.take());
  }
  return transcripts;
}

const commands = [...clusterCommands, ...requestCommands, ...networkCommands, ...diskCommands].map(
  (command) => ({ expression: expressionOf(command), run: command.run }),
);

/** Executes a command. Throws an `Error` when it is unknown or impossible. */
function runCommand(world: World, text: string): void {
  for (const { expression, run } of commands) {
    const match = expression.exec(text);
    if (match !== null) return run(world, match.slice(1));
  }
  throw new Error('there is no such command; scenarios/README.md names all of them');
}
