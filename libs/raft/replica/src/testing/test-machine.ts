import { buffer } from 'node:stream/consumers';
import { inspect } from 'node:util';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry } from '@kiwi/raft-core';
import { testStateMachine } from '@kiwi/simulation';
import { demand, demandOnly, ReplicaError } from '../errors.ts';
import { codecOf } from '../machine/codec.ts';
import { checkCommand, checkMachine } from '../machine/machine.ts';
import type { AnyMachine, DiskMachine, Machine } from '../machine/machine.ts';
import { encodeBatch, stampBatch } from '../state/batch.ts';
import { MemoryStore } from '../state/memory-store.ts';
import { ReplicatedState } from '../state/replicated-state.ts';
import type { Answer } from '../state/replicated-state.ts';
import { encodeRows } from '../state/rows.ts';
import { TableStore } from '../state/table-store.ts';
import { memoryDatabase } from './memory-database.ts';

export interface MachineTest<Command> {
  /** Makes up a command. If it uses only `random`, the same seed gives the same test. */
  readonly command: (random: SeededRandom, number: number) => Command;
  /** Default: 1. */
  readonly seed?: number;
  /** Default: 10. */
  readonly runs?: number;
  /** About so many in each run. Default: 100. */
  readonly commands?: number;
}

/**
 * Runs a machine in simulated clusters, through crashes, partitions and snapshots. Rejects with the
 * first command after which the results or states of two members differ.
 */
export async function testMachine<Stored, Command, Result>(
  machine: Machine<Stored, Command, Result> | DiskMachine<Stored, Command, Result>,
  test: MachineTest<NoInfer<Command>>,
): Promise<Readonly<Record<'runs' | 'commands' | 'restarts' | 'restores', number>>> {
  const tested = machine as AnyMachine;
  checkMachine(tested);
  demandOnly('the test', test, ['command', 'seed', 'runs', 'commands']);
  demand(typeof test.command === 'function', 'the test needs the function command');
  const codec = codecOf('command', tested.codecs?.command);
  const watch = { hasChanged: false };
  const report = await testStateMachine({
    ...test,
    stateMachine: () => simulatedMember(tested, watch),
    command(random, number) {
      const bytes = codec.encode(test.command(random, number));
      checkCommand(tested, codec.decode(bytes));
      return bytes;
    },
    describe: (bytes) => inspect(codec.decode(bytes), { depth: 5, breakLength: Infinity }),
  });
  demand(watch.hasChanged, 'no command has changed the state; apply must change it in place');
  return report;
}

/** The state of a real replica. Each entry is one command, and takes a second of its time. */
function simulatedMember(machine: AnyMachine, watch: { hasChanged: boolean }) {
  const store =
    'storage' in machine ? new TableStore(machine, memoryDatabase()) : new MemoryStore(machine);
  const state = new ReplicatedState(machine, store);
  const session = 'test';
  const answers: Answer[] = [];
  state.listener = {
    session,
    answered: (_, some) => answers.push(...some),
    overtaken: () => undefined,
    failed: () => undefined,
  };
  const content = () => buffer(encodeRows(store.snapshot()));
  const asBatch = (entry: Entry): Entry => {
    const { index, data } = entry;
    const batch = { session, number: index, madeAt: index, commands: [data], names: [null] };
    const timeMs = Date.UTC(2030, 0) + 1000 * index;
    return { ...entry, data: stampBatch(encodeBatch(batch, index), timeMs, timeMs) };
  };
  return {
    async apply(entries: readonly Entry[]): Promise<unknown[]> {
      const before = watch.hasChanged ? null : await content();
      await state.apply(entries.map(asBatch));
      if (before?.equals(await content()) === false) watch.hasChanged = true;
      return answers.splice(0).map((answer) => {
        if ('code' in answer) throw new ReplicaError(answer.code, answer.message);
        return state.resultCodec.decode(answer);
      });
    },
    snapshot: () => state.snapshot(),
    restore: (pieces: AsyncIterable<Uint8Array>) => state.restore(pieces),
  };
}
