import { buffer } from 'node:stream/consumers';
import { inspect } from 'node:util';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry } from '@kiwi/raft-core';
import { testStateMachine } from '@kiwi/simulation';
import { demand, demandOnly, ReplicaError } from '../errors.ts';
import { codecOf, packr } from '../machine/codec.ts';
import { checkMachine } from '../machine/machine.ts';
import type { AnyMachine, DiskMachine, Machine } from '../machine/machine.ts';
import { checkCommand, machineAt, newestVersionOf } from '../machine/versions.ts';
import { encodeBatch, encodeNote, stampBatch } from '../state/batch.ts';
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

/** A test whose commands may depend on the version of the machine that is in force. */
export interface VersionedMachineTest<Command> extends Omit<MachineTest<Command>, 'command'> {
  readonly command: (random: SeededRandom, number: number, version: number) => Command;
}

/**
 * Runs a machine in simulated clusters, through crashes, partitions and snapshots. Rejects with the
 * first command after which the results or states of two members differ. Each run begins with
 * version 1 of the machine, and is upgraded through all its versions.
 */
export async function testMachine<Stored, Command, Result>(
  machine: Machine<Stored, Command, Result> | DiskMachine<Stored, Command, Result>,
  test: VersionedMachineTest<NoInfer<Command>>,
): Promise<Readonly<Record<'runs' | 'commands' | 'restarts' | 'restores', number>>> {
  const tested = machine as AnyMachine;
  checkMachine(tested);
  demandOnly('the test', test, ['command', 'seed', 'runs', 'commands']);
  demand(typeof test.command === 'function', 'the test needs the function command');
  const codec = codecOf('command', tested.codecs?.command);
  const newest = newestVersionOf(tested);
  const watch: Watch = { hasChanged: false, version: 1 };
  const report = await testStateMachine({
    ...test,
    stateMachine: () => simulatedMember(tested, watch),
    command(random, number) {
      const version = Math.min(newest, Math.ceil((number * newest) / (test.commands ?? 100)));
      const bytes = codec.encode(test.command(random, number, version));
      checkCommand(machineAt(tested, version), version, codec.decode(bytes));
      return newest === 1 ? bytes : packr.pack([version, bytes]);
    },
    describe: (data) =>
      inspect(codec.decode(unwrap(tested, data)[1]), { depth: 5, breakLength: Infinity }),
  });
  demand(watch.hasChanged, 'no command has changed the state; apply must change it in place');
  demand(watch.version === newest, `no run has reached version ${newest}; use more commands`);
  return report;
}

/** What any member of any run has reached. */
interface Watch {
  hasChanged: boolean;
  version: number;
}

/** Faults lose entries, so each command of a machine with versions brings its upgrade along. */
function unwrap(machine: AnyMachine, data: Uint8Array): [version: number, command: Uint8Array] {
  return newestVersionOf(machine) === 1 ? [1, data] : packr.unpack(Buffer.from(data));
}

/** The state of a real replica. Each entry is one command, and takes a second of its time. */
function simulatedMember(machine: AnyMachine, watch: Watch) {
  const store =
    'storage' in machine ? new TableStore(machine, memoryDatabase()) : new MemoryStore(machine);
  const state = new ReplicatedState(machine, store);
  const session = 'test';
  const answers: Answer[] = [];
  state.listen({
    session,
    answered: (_, some) => answers.push(...some),
    overtaken: () => undefined,
    failed: () => undefined,
  });
  const content = () => buffer(encodeRows(store.snapshot()));
  const asBatches = (entry: Entry): Entry[] => {
    const { index } = entry;
    const [version, command] = unwrap(machine, entry.data);
    // Any command may have been overtaken by an upgrade.
    const batch = { session, number: index, madeAt: 0, commands: [command], names: [null] };
    const timeMs = Date.UTC(2030, 0) + 1000 * index;
    return [encodeNote({ type: 'upgrade', version }), encodeBatch(batch, index)].map((data, i) => ({
      ...entry,
      index: 2 * index + i,
      data: stampBatch(data, timeMs, timeMs),
    }));
  };
  return {
    async apply(entries: readonly Entry[]): Promise<unknown[]> {
      const before = watch.hasChanged ? null : await content();
      await state.apply(entries.flatMap(asBatches));
      watch.version = Math.max(watch.version, state.version);
      if (before?.equals(await content()) === false) watch.hasChanged = true;
      return answers.splice(0).map((answer) => {
        if ('code' in answer && answer.code === 'REPLICA_INVALID') return answer;
        if ('code' in answer) throw new ReplicaError(answer.code, answer.message);
        return state.resultCodec.decode(answer);
      });
    },
    snapshot: () => state.snapshot(),
    restore: (pieces: AsyncIterable<Uint8Array>) => state.restore(pieces),
  };
}
