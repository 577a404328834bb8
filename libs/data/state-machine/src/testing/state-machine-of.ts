import { CommandTable, dataCommands } from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';

/** A state machine that creates no batches. */
export function stateMachineOf(keyspace: Keyspace): KiwiStateMachine {
  return new KiwiStateMachine({
    keyspace,
    commands: new CommandTable(dataCommands),
  });
}
