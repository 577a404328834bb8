import { CommandError } from '@kiwi/commands';
import { finish } from '@kiwi/keyspace';
import { askExtension, askProcesses, noClient } from '@kiwi/redis-server';
import type { Answers, Services } from '@kiwi/redis-server';
import type { LoadedRow } from '@kiwi/search';
import type { Calls } from '../calls/calls.ts';
import type { Call } from '../calls/call.ts';
import { outcomeOf } from '../calls/task.ts';
import type { Task } from '../calls/task.ts';
import type { LeaseMessage } from '../shards/messages.ts';
import { decode, encode } from '../shards/wire.ts';
import { cursorLost } from '../snapshots/leases.ts';
import type { Leases, PlacedLease } from '../snapshots/leases.ts';

const keysPerMessage = 1024;
/** A process that pauses for a few seconds must not end a cursor. */
const attemptsMax = 3;

// Questions travel as JSON, in which a byte can take six characters.
const packed = (bytes: string) => Buffer.from(bytes, 'latin1').toString('base64');
const unpacked = (text: string) => Buffer.from(text, 'base64').toString('latin1');

type Context = Services<'shards'>;

/**
 * The way from a cursor to its leases. It calls the very process that has one, because another
 * connection of the client may be routed to another member of that shard.
 */
export class LeaseCalls {
  readonly #context: Context;
  readonly #own: Leases;
  readonly #calls: Calls;

  constructor(context: Context, own: Leases, calls: Calls) {
    this.#context = context;
    this.#own = own;
    this.#calls = calls;
  }

  isLocal({ id, holder }: PlacedLease): boolean {
    return holder === null || this.#context.shards === null || this.#own.has(id);
  }

  /** Returns the cells of these keys, which the lease then forgets. No keys only renew it. */
  *take(call: Call, lease: PlacedLease, keys: readonly string[]): Task<LoadedRow[]> {
    const { id } = lease;
    const hold = this.#calls.holder(call);
    const rows: LoadedRow[] = [];
    if (keys.length === 0) this.#tell(lease, { type: 'renew', id, keys });
    for (let bytes = 0; rows.length < keys.length;) {
      const next = keys.slice(rows.length, rows.length + keysPerMessage);
      const loaded = this.isLocal(lease)
        ? yield* this.#own.load(id, next, this.#calls.holder(call))
        : yield* this.#loadDistant(lease, next);
      for (const [, rowBytes] of loaded) bytes += rowBytes;
      hold(bytes);
      rows.push(...loaded);
      this.#tell(lease, { type: 'renew', id, keys: next.slice(0, loaded.length) });
    }
    return rows;
  }

  end(lease: PlacedLease): void {
    this.#tell(lease, { type: 'end', id: lease.id });
  }

  /** Answers the cursor of another process. */
  answer(request: string): Promise<string> {
    return this.#calls.run((call) => this.#answer(call, request));
  }

  *#answer(call: Call, request: string): Task<string> {
    const message = (yield* decode(unpacked(request))) as LeaseMessage;
    if (message.type !== 'load') {
      this.#obey(message);
      return '';
    }
    try {
      const rows = yield* this.#own.load(message.id, message.keys, this.#calls.holder(call));
      return packed(yield* encode(rows));
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      return packed(yield* encode(error.message));
    }
  }

  #obey(message: LeaseMessage): void {
    if (message.type === 'renew') this.#own.renew(message.id, message.keys);
    else if (message.type === 'end') this.#own.end(message.id);
  }

  *#loadDistant(lease: PlacedLease, keys: readonly string[]): Task<LoadedRow[]> {
    for (let attempts = 1; ; attempts++) {
      const { rows, gap } = yield* outcomeOf(
        this.#ask(lease, { type: 'load', id: lease.id, keys }),
      );
      if (gap !== null && attempts < attemptsMax) continue;
      if (gap !== null) throw cursorLost(`its documents are out of reach. ${gap}`);
      const answer = (yield* decode(unpacked(rows[0] ?? ''))) as LoadedRow[] | string;
      if (typeof answer === 'string') throw new CommandError(answer);
      return answer;
    }
  }

  /** If the message is lost, the lease only holds its memory for longer. */
  #tell(lease: PlacedLease, message: LeaseMessage): void {
    if (this.isLocal(lease)) this.#obey(message);
    // A lack of memory can end a cursor inside `apply`, where nothing may be sent.
    else void Promise.resolve().then(() => this.#ask(lease, message));
  }

  #ask({ holder }: PlacedLease, message: LeaseMessage): Promise<Answers<string>> {
    const { shards } = this.#context;
    if (shards === null || holder === null) throw new Error('The lease is in this process.');
    return askProcesses(
      shards.peers,
      noClient,
      [holder],
      askExtension,
      packed(finish(encode(message))),
    );
  }
}
