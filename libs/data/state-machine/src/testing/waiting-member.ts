import { CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { Keyspace, newestRevision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { entryOf } from './faulty-member.ts';
import { batchEntry } from './random-commands.ts';

const commands = new CommandTable(dataCommands);

/** A member that notes each run of a command that may wait. It knows the replies of all nodes. */
export class WaitingMember {
  machine: KiwiStateMachine;
  nowMs = 1_800_000_000_000;
  /** The call and its reply, which is empty if it goes on waiting. */
  runs: { readonly call: string; readonly reply: string }[] = [];
  readonly #checkpoint = new MemoryCheckpoint();
  readonly #rules: Revision;
  readonly #sequences = new Map<number, number>();
  #lastId = 0;

  constructor(rules = newestRevision) {
    this.#rules = rules;
    this.machine = this.#start(new Keyspace());
    this.machine.features.enable(logFeatures);
    this.machine.keyspace.revision = rules;
  }

  /** Applies an entry of node 1, in which these calls may wait. Their ids count from 1. */
  wait(...calls: readonly string[]): void {
    this.apply(...calls.flatMap((call) => [`KIWI.BLOCK ${++this.#lastId}`, call]));
  }

  apply(...lines: readonly string[]): void {
    this.applyFrom(1, lines);
  }

  /** The waiters of other nodes get only reservations in it. */
  applyFrom(node: number, lines: readonly string[]): void {
    const sequence = (this.#sequences.get(node) ?? 0) + 1;
    this.#sequences.set(node, sequence);
    const calls = lines.map((line) => ({ db: 0, args: line.split(' ') }));
    const data = batchEntry(calls, { node, incarnation: 1, sequence }, this.nowMs, sequence);
    this.runs = [];
    this.machine.apply([entryOf(this.machine.appliedIndex + 1, data)]);
  }

  /** The texts and numbers in the reply to a read. */
  read(line: string): string {
    const { executor } = this.machine;
    const args = line.split(' ');
    const reply = new ReplyEncoder();
    executor.beginReads(null, 0);
    executor.read(this.machine.commands.clientCommandOf(args) as DataCommand, args, 0, reply);
    return wordsOf(reply);
  }

  /** Starts again from a checkpoint. */
  restart(): void {
    const former = this.machine;
    const keyspace = new Keyspace();
    this.#checkpoint.write(former.keyspace.beginCut());
    this.machine = this.#start(keyspace);
    this.#checkpoint.loadInto(keyspace);
    this.machine.load(former.appliedIndex, structuredClone(former.save()));
    keyspace.revision = this.#rules;
  }

  #start(keyspace: Keyspace): KiwiStateMachine {
    const machine = new KiwiStateMachine({ keyspace, commands });
    const { executor } = machine;
    const run = executor.runBlocking.bind(executor);
    executor.runBlocking = (command, args, db, _, isRetry, grants) => {
      const reply = new ReplyEncoder();
      const wait = run(command, args, db, reply, isRetry, grants);
      this.runs.push({ call: args.join(' '), reply: wordsOf(reply) });
      return wait;
    };
    return machine;
  }
}

function wordsOf(reply: ReplyEncoder): string {
  const lines = [reply.take()].flat().join('').split('\r\n');
  return lines.filter((line) => /^[^*$]|^.-1$/.test(line)).join(' ');
}
