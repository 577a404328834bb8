import { createHash } from 'node:crypto';
import { inspect } from 'node:util';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { readsLiveState, snapshotPieces } from '@kiwi/raft-core';
import type { AsyncStateMachine, Entry, SnapshottingStateMachine } from '@kiwi/raft-core';

type Snapshotting = Pick<SnapshottingStateMachine, 'snapshot' | 'restore'>;

/** Any state machine that `RaftNode` takes. */
export interface TestedStateMachine extends AsyncStateMachine, Partial<Snapshotting> {
  /** It is equal for equal states. Without it, the bytes of `snapshot` are compared. */
  digest?(): string | PromiseLike<string>;
}

/** Returns the bytes of a snapshot. The first call reads them. */
export type TakenSnapshot = () => Promise<Buffer>;

const inFull = { depth: null, maxArrayLength: null, maxStringLength: null, sorted: true };

/** Calls one state machine as `RaftNode` and its snapshot stores do. */
export class TestedMember<M extends TestedStateMachine> {
  readonly name: string;
  readonly machine: M;
  /** The number of commands in its state. */
  count = 0;
  /** Whether nothing was applied since the last `restore`. */
  isJustRestored = false;
  #unread: TakenSnapshot | null = null;

  constructor(name: string, machine: M) {
    this.name = name;
    this.machine = machine;
  }

  /** Applies as many of the entries as the machine takes at once. Returns the results as text. */
  async apply(offered: readonly Entry[]): Promise<string[]> {
    const { machine } = this;
    const copies = offered.map((entry) => ({ ...entry, data: Buffer.from(entry.data) }));
    machine.expect?.(copies);
    let ready = machine.readyFor?.(copies) ?? copies.length;
    while (typeof ready !== 'number') {
      await ready;
      ready = machine.readyFor?.(copies) ?? copies.length;
    }
    const entries = copies.slice(0, Math.max(1, ready));
    const results = (await machine.apply(entries)) ?? [];
    if (offered.some(({ data }, i) => copies[i]?.data.equals(data) !== true)) {
      throw new Error('apply has changed the bytes of a command, which belong to the log');
    }
    this.count += entries.length;
    this.isJustRestored = false;
    return entries.map((_, i) => textOf(results[i]));
  }

  /** Null if the state cannot be seen now. */
  async digest(): Promise<string | null> {
    const { machine } = this;
    await this.finishSnapshot();
    if (machine.isPaused === true) return null;
    if (machine.digest !== undefined) return textOf(await machine.digest());
    const bytes = await (await this.snapshot())?.();
    return bytes === undefined
      ? null
      : createHash('sha256').update(bytes).digest('hex').slice(0, 16);
  }

  /** The pieces are read as late as a store may read them. Null if there can be no snapshot. */
  async snapshot(): Promise<TakenSnapshot | null> {
    const { machine } = this;
    await this.finishSnapshot();
    if (machine.snapshot === undefined || machine.isPaused === true) return null;
    const pieces = snapshotPieces(machine as Snapshotting);
    let bytes: Promise<Buffer> | undefined;
    const taken = () => (bytes ??= joined(pieces));
    if (readsLiveState(machine)) await taken();
    else this.#unread = taken;
    return taken;
  }

  async finishSnapshot(): Promise<void> {
    const unread = this.#unread;
    this.#unread = null;
    await unread?.();
  }

  async restore(snapshot: TakenSnapshot, count: number, random: SeededRandom): Promise<void> {
    this.count = count;
    this.isJustRestored = true;
    await this.finishSnapshot();
    await (this.machine as Snapshotting).restore(split(await snapshot(), random));
  }
}

/** The stack of an error depends on the caller, so it is left out. */
function textOf(value: unknown): string {
  return inspect(value, inFull).replaceAll(/\n\s+(at |\.\.\. \d+ lines).*/g, '');
}

async function joined(pieces: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const copies: Buffer[] = [];
  for await (const piece of pieces) copies.push(Buffer.from(piece));
  return Buffer.concat(copies);
}

async function* split(bytes: Buffer, random: SeededRandom): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < bytes.length;) {
    const to = from + random.integer(1, bytes.length);
    yield Buffer.from(bytes.subarray(from, to));
    from = to;
  }
}
