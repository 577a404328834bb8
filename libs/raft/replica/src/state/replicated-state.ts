import { messageOf, realClock, withTimeout } from '@kiwi/kernel';
import type { Entry } from '@kiwi/raft-core';
import { ReplicaError } from '../errors.ts';
import type { ReplicaErrorCode } from '../errors.ts';
import { codecOf } from '../machine/codec.ts';
import type { Codec } from '../machine/codec.ts';
import { isPromise } from '../machine/machine.ts';
import type { AnyMachine } from '../machine/machine.ts';
import { checkCommand, machineAt, newestVersionOf, passes } from '../machine/versions.ts';
import { ApplyScope } from './apply-scope.ts';
import { decodeBatch } from './batch.ts';
import type { LoggedBatch, RequestName } from './batch.ts';
import type { Note, Verdict } from './notes.ts';
import type { StateObserver } from './observer.ts';
import { Progress } from './progress.ts';
import { fingerprintOf, Receipts } from './receipts.ts';
import { ResultsDigest } from './results-digest.ts';
import { decodeRows, encodeRows, rowKey } from './rows.ts';
import type { Row } from './rows.ts';
import { run } from './steps.ts';
import type { Steps } from './steps.ts';
import type { Store } from './store.ts';
import { Turns } from './turns.ts';

/** An encoded result, or why there is none. */
export type Answer = Uint8Array | { readonly code: ReplicaErrorCode; readonly message: string };

export interface StateListener {
  readonly session: string;
  /** A batch of that session was applied. */
  answered(number: number, answers: readonly Answer[]): void;
  /** A snapshot has replaced the state. It includes the session's batches up to this number. */
  overtaken(number: number): void;
  /** A read that begins after this call may see a newer state than those before. */
  changed?(): void;
  failed(error: Error): void;
}

/**
 * What Raft replicates: a user's state, and what makes each command run once. It knows its own
 * index, and skips entries and snapshots that it already includes.
 */
export class ReplicatedState {
  /** The size of the last snapshot that was written or read. */
  snapshotBytes = 0;
  /** The last index at which the user's state may have changed. Notes move only `index`. */
  changedIndex = 0;
  readonly newestVersion: number;
  readonly commandCodec: Codec<unknown>;
  readonly resultCodec: Codec<unknown>;
  readonly #machine: AnyMachine;
  readonly #store: Store;
  readonly #scope = new ApplyScope();
  readonly #results: ResultsDigest;
  readonly #turns = new Turns();
  #listener: StateListener | null = null;
  #observer: StateObserver | null = null;
  #progress: Progress;
  #receipts: Receipts;
  /** After a failure, the state may be changed in part, so nothing may use it. */
  #failure: Error | null = null;

  /** @param stored the progress and the receipts that the store has kept */
  constructor(machine: AnyMachine, store: Store, stored: readonly Row[] = []) {
    this.commandCodec = codecOf('command', machine.codecs?.command);
    this.resultCodec = codecOf('result', machine.codecs?.result);
    this.newestVersion = newestVersionOf(machine);
    this.#machine = machine;
    this.#store = store;
    this.#progress = stored[0] === undefined ? new Progress() : Progress.decode(stored[0][1]);
    this.#receipts = new Receipts(stored.slice(1), store.changes);
    this.#results = new ResultsDigest(machine.codecs?.result ? this.resultCodec : null);
    if (this.index > 0) this.#results.miss();
    store.use(this.version);
  }

  /** The listener and the observer are built later, because they need the state. */
  listen(listener: StateListener): void {
    if (this.#listener !== null) throw new Error('the state has a listener already');
    this.#listener = listener;
  }

  observe(observer: StateObserver): void {
    if (this.#observer !== null) throw new Error('the state has an observer already');
    this.#observer = observer;
  }

  get observer(): StateObserver | null {
    return this.#observer;
  }

  get index(): number {
    return this.#progress.index;
  }

  get version(): number {
    return this.#progress.version;
  }

  get verdict(): Verdict | null {
    return this.#progress.verdict;
  }

  /** Whether the caller runs within the user's `apply` or `migrate`. */
  get isApplying(): boolean {
    return this.#scope.includesCaller;
  }

  /** Encodes a command. @throws if this member must not submit it */
  admit(command: unknown): Uint8Array {
    this.#assertAgrees();
    const bytes = this.commandCodec.encode(command);
    // A command that the user's codec cannot read would stop every member.
    const logged = this.#machine.codecs?.command ? this.commandCodec.decode(bytes) : command;
    checkCommand(this.#machine, this.version, logged);
    return bytes;
  }

  apply(entries: readonly Entry[]): void | Promise<void> {
    return this.#turns.write(() => run(this.#applyAll(entries)));
  }

  /** Commands wait for an asynchronous query, so it has a time limit. */
  read(query: (state: unknown) => unknown, timeoutMs: number, clock = realClock): unknown {
    return this.#turns.read(() => {
      this.#assertIntact();
      this.#assertAgrees();
      const answer = this.#store.read(query);
      if (!isPromise(answer)) return answer;
      return withTimeout(clock, timeoutMs, Promise.resolve(answer));
    });
  }

  snapshot(): AsyncIterable<Uint8Array> {
    this.#assertIntact();
    const progress: Row = [rowKey.progress, this.#progress.encode()];
    return this.#measure(encodeRows([progress], this.#receipts.rows(), this.#store.snapshot()));
  }

  async restore(pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const rows = decodeRows(this.#measure(pieces));
    try {
      await this.#turns.write(() => this.#restore(rows));
    } finally {
      await rows.return(undefined);
    }
  }

  async #restore(rows: AsyncGenerator<Row>): Promise<void> {
    const first = (await rows.next()).value as Row | undefined;
    if (first?.[0] !== rowKey.progress) throw new Error('this release cannot read the snapshot');
    const progress = Progress.decode(first[1]);
    if (progress.index <= this.index) return;
    const receipts: Row[] = [];
    async function* others(): AsyncGenerator<Row> {
      for await (const row of rows) {
        if (row[0].startsWith(rowKey.receipt)) receipts.push(row);
        yield row;
      }
    }
    try {
      this.#store.use(progress.version);
      await this.#store.restore(first, others());
    } catch (cause) {
      throw this.#fail('a snapshot cannot be restored', cause);
    }
    this.#progress = progress;
    this.changedIndex = progress.index;
    this.#results.miss();
    this.#warn(this.#store.doubtRestored?.());
    this.#observer?.judged();
    this.#receipts = new Receipts(receipts, this.#store.changes);
    this.#listener?.changed?.();
    this.#listener?.overtaken(progress.lastBatchOf(this.#listener.session));
  }

  async *#measure(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for await (const piece of pieces) {
      bytes += piece.length;
      yield piece;
    }
    this.snapshotBytes = bytes;
  }

  *#applyAll(entries: readonly Entry[]): Steps {
    this.#assertIntact();
    const before = this.index;
    try {
      for (const entry of entries) {
        if (entry.index <= before) continue;
        const batch = decodeBatch(entry.data);
        // A digest reads only what is committed.
        if (this.#isAsked(batch.note) && this.index > before) yield* this.#commit();
        if (this.#progress.advance(entry, batch)) yield* this.#applyBatch(batch);
        if (batch.note !== undefined) yield* this.#applyNote(batch.note);
      }
      if (this.changedIndex > before || this.#observer?.refusal) this.#listener?.changed?.();
      if (this.index > before) yield* this.#commit();
    } catch (cause) {
      throw this.#fail(`apply failed in entry ${this.index}`, cause);
    }
  }

  *#commit(): Steps {
    if (this.#store.commit === undefined) return;
    this.#store.changes?.set(rowKey.progress, this.#progress.encode());
    yield this.#store.commit();
  }

  #isAsked(note: Note | undefined): boolean {
    return note?.type === 'compare' && note.sessions.includes(this.#listener?.session ?? '');
  }

  *#applyNote(note: Note): Steps {
    if (note.type === 'compare') {
      const results = this.#results.take();
      if (this.#isAsked(note)) this.#observer?.compare(note, results, this.#store);
    } else if (note.type === 'verdict') {
      this.#progress.verdict = note.verdict;
      this.#observer?.judged();
    } else if (note.type === 'upgrade') {
      while (this.version < note.version) {
        this.#scope.enter();
        const migration = this.#scope.leave(this.#store.migrate(this.version + 1));
        if (isPromise(migration)) yield migration;
        this.#progress.version++;
        this.#progress.versionIndex = this.changedIndex = this.index;
      }
    }
  }

  *#applyBatch({ session, number, madeAt, commands, names }: LoggedBatch): Steps {
    const { unixMs, ageMs, versionIndex } = this.#progress;
    const context = Object.freeze({ time: unixMs });
    const isOwn = session === this.#listener?.session;
    const answers: Answer[] = [];
    this.#receipts.expire(ageMs);
    this.changedIndex = this.index;
    for (let i = 0; i < commands.length; i++) {
      const command = commands[i] as Uint8Array;
      const name = names[i] ?? null;
      let answer = name && this.#answerWithoutRunning(name, command);
      if (madeAt < versionIndex) answer ??= this.#checkAgain(command);
      if (answer === null) {
        this.#scope.enter();
        let result = this.#scope.leave(
          this.#store.apply(this.commandCodec.decode(command), context),
        );
        if (isPromise(result)) result = yield result;
        this.#results.add(result);
        this.#warn(this.#store.doubtResult?.(result));
        if (!isOwn && name === null) continue;
        // A result may be part of the state, which the next command changes.
        answer = this.#encodeResult(result);
        if (name !== null) {
          const untilMs = this.#progress.keepFor(name[1]);
          this.#receipts.add(name[0], untilMs, command, 'code' in answer ? null : answer);
        }
      }
      answers.push(answer);
    }
    if (!isOwn) return;
    const refusal = this.#observer?.refusal;
    if (refusal) answers.fill({ code: 'REPLICA_UNKNOWN_OUTCOME', message: refusal.message });
    this.#listener?.answered(number, answers);
  }

  /** An upgrade has overtaken the command, so only an earlier version has checked it. */
  #checkAgain(command: Uint8Array): Answer | null {
    const machine = machineAt(this.#machine, this.version);
    if (passes(machine, this.commandCodec.decode(command))) return null;
    const message = `machine.check of the new version ${this.version} refuses the command`;
    return { code: 'REPLICA_INVALID', message };
  }

  #answerWithoutRunning([id, keepMs, since]: RequestName, command: Uint8Array): Answer | null {
    const receipt = this.#receipts.find(id);
    if (receipt !== null) {
      if (receipt.fingerprint !== fingerprintOf(command)) {
        return { code: 'REPLICA_INVALID', message: `another command had the request id ${id}` };
      }
      return receipt.result ?? lostResult('it could not be encoded');
    }
    // The other half of the time allows for a caller's clock that is ahead.
    const safeMs = this.#progress.shortestKeepMs(keepMs) / 2;
    if (since !== null && this.#progress.unixMs - since > safeMs) {
      const message = `the request ${id} is so old that its first attempt may be forgotten`;
      return { code: 'REPLICA_UNKNOWN_OUTCOME', message };
    }
    if (!this.#receipts.isFull) return null;
    return { code: 'REPLICA_OVERLOADED', message: 'too many request ids are remembered' };
  }

  #encodeResult(result: unknown): Answer {
    try {
      return this.resultCodec.encode(result);
    } catch (error) {
      return lostResult(messageOf(error));
    }
  }

  #warn(text: string | null | undefined): void {
    if (text) this.#observer?.warn(text);
  }

  #assertAgrees(): void {
    const refusal = this.#observer?.refusal;
    if (refusal) throw refusal;
  }

  #assertIntact(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  #fail(what: string, cause: unknown): Error {
    this.#scope.leave();
    this.#failure = new ReplicaError('REPLICA_FAILED', `${what}: ${messageOf(cause)}`, { cause });
    this.#listener?.failed(this.#failure);
    return this.#failure;
  }
}

export function lostResult(reason: string): Answer {
  const message = `the command was applied, but its result is lost: ${reason}`;
  return { code: 'REPLICA_RESULT_LOST', message };
}
