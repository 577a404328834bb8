import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import { fitsCall, CommandTable, wrongArity } from '../table/command-table.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { defaultEncodingLimits } from '../table/encoding-limits.ts';
import type { EncodingLimits } from '../table/encoding-limits.ts';
import { RecordingReply } from './recording-reply.ts';
import type { RecordedReply } from './recording-reply.ts';

/** The default start of a runner's clock: 2026-01-01. */
const defaultNowMs = 1_767_225_600_000;

/**
 * Runs commands on its own keyspace as the server does (name look-up, arity, handler, errors), but
 * without server and log. Specs use it.
 */
export class CommandRunner {
  readonly keyspace = new Keyspace();
  readonly table: CommandTable;
  readonly encodingLimits: EncodingLimits = { ...defaultEncodingLimits };
  /** While this is true, the next command belongs to the same log entry. */
  isWithinEntry = false;
  #isWaiting = false;
  readonly #context: CommandContext;
  readonly #random = new SeededRandom(1);

  constructor(commands: readonly DataCommand[], nowMs = defaultNowMs) {
    this.table = new CommandTable(commands);
    const db = this.keyspace.databases[0] as Database;
    this.#context = {
      db,
      keyspace: this.keyspace,
      nowMs,
      random: () => this.#random.next(),
      encodingLimits: this.encodingLimits,
      // A command that waits gets its reply at once, as if it had timed out.
      blocking: {
        isRetry: false,
        block: () => (this.#isWaiting = true),
        grant: (_key, _group, wanted) => wanted,
        took: () => undefined,
      },
    };
    this.nowMs = nowMs;
  }

  /** The selected database. */
  get db(): Database {
    return this.#context.db;
  }

  get nowMs(): number {
    return this.#context.nowMs;
  }

  /** Sets the clock for the following commands, as if an entry with this timestamp were applied. */
  set nowMs(nowMs: number) {
    this.#context.nowMs = nowMs;
    this.keyspace.clock.nowMs = nowMs;
    this.keyspace.clock.appliedMs = nowMs;
  }

  advance(ms: number): void {
    this.nowMs += ms;
  }

  /** Selects a database, like SELECT. */
  select(index: number): void {
    this.#context.db = this.keyspace.databases[index] as Database;
  }

  /** Runs a command and returns its reply as a value. */
  run(...args: string[]): RecordedReply {
    const reply = new RecordingReply();
    const error = this.#execute(args, reply);
    return error === null ? reply.value() : { error };
  }

  /** Runs a command and returns the exact bytes of its reply. */
  raw(protocol: 2 | 3, ...args: string[]): string {
    let reply = new ReplyEncoder();
    reply.protocol = protocol;
    const error = this.#execute(args, reply);
    if (error !== null) {
      reply = new ReplyEncoder();
      reply.error(error);
    }
    const bytes = reply.take();
    return typeof bytes === 'string' ? bytes : bytes.join('');
  }

  /** Returns the message of a thrown error. */
  #execute(args: readonly string[], reply: ReplySink): string | null {
    const command = this.table.resolve(args) as DataCommand | undefined;
    if (command === undefined) return this.table.unknownCommand(args);
    if (!fitsCall(command, args)) return wrongArity(command);
    try {
      this.#isWaiting = false;
      command.handler(this.#context, command.portableArgs?.(args) ?? args, reply);
      if (this.#isWaiting) reply.nullArray();
      return null;
    } catch (error) {
      if (error instanceof CommandError) return error.message;
      throw error;
    } finally {
      if (!this.isWithinEntry) this.keyspace.settle();
    }
  }
}
