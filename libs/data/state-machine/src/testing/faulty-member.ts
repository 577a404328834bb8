import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import type { Entry } from '@kiwi/raft-core';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { WasmModule } from '@kiwi/scripting';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { ScriptEngine } from '../scripts/script-engine.ts';
import type { FrameBytes } from './transaction-frames.ts';

export const framesOf = (...commands: string[][]): FrameBytes[] =>
  commands.map((args) => ({ db: 0, frame: encodeCommand(args) }));

export const entryOf = (index: number, data: Buffer): Entry => ({
  index,
  term: 1,
  kind: 'command',
  data,
});

/** A batch of another node, with the seed 0xc0ffee. */
export function batchOf(index: number, frames: readonly FrameBytes[], sequence = index): Entry {
  const builder = new BatchBuilder();
  for (const { db, frame } of frames) builder.add(db, frame, 0, frame.length);
  const data = builder.build({ node: 1, incarnation: 1, sequence }, 0);
  stampBatch(data, 1_800_000_000_000, 0xc0ffee);
  return entryOf(index, data);
}

/** A state machine at the newest revision. Its APPEND meets `fault` after it has written. */
export class FaultyMember {
  readonly keyspace = new Keyspace();
  readonly machine: KiwiStateMachine;
  /** The commands that were answered with an internal error. */
  readonly answeredFaults: string[] = [];
  fault: () => void = () => undefined;

  constructor(lua: () => WasmModule) {
    const commands = dataCommands.map((one) => (one.name === 'append' ? this.#faulty(one) : one));
    const scripts = new ScriptEngine({ lua, commands: () => table });
    const table: CommandTable = new CommandTable([...commands, ...scripts.commands]);
    this.machine = new KiwiStateMachine({
      keyspace: this.keyspace,
      commands: table,
      scripts,
      onFault: ({ name }) => this.answeredFaults.push(name),
    });
    this.machine.features.enable(logFeatures);
  }

  /** Returns the given keys that exist. */
  existing(...keys: string[]): string[] {
    return keys.filter((key) => this.keyspace.databases[0]?.has(key));
  }

  #faulty(command: DataCommand): DataCommand {
    const handler: DataCommand['handler'] = (context, args, reply) => {
      command.handler(context, args, reply);
      this.fault();
    };
    return { ...command, handler };
  }
}
