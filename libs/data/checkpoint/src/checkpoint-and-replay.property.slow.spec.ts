import { createHash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { inMemory } from '@kiwi/keyspace';
import { onDisk, snapshotOf } from '@kiwi/keyspace/testing';
import type { Entry, SnapshotMeta } from '@kiwi/raft-core';
import { BatchBuilder, encodeFeaturesEntry, logFeatures, stampBatch } from '@kiwi/state-machine';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import { CheckpointedNode } from './testing/checkpointed-node.ts';
import { MemoryCheckpointFiles } from './testing/memory-checkpoint-files.ts';
import { FrameWriter, logItem, nodes } from './testing/random-log.ts';
import type { LogItem } from './testing/random-log.ts';

// The state after any entry equals a checkpoint plus the entries after it, no matter what was
// saved, failed, restarted or sent to a peer before. This includes the orders that later commands
// depend on, the batches already seen, and what connections watch and wait for.

/** All nodes have the same incarnation here. */
const incarnation = 1;

interface Batch {
  readonly items: readonly LogItem[];
  readonly origin: number;
  /**
   * A negative offset repeats a batch, and a positive one skips a batch. Neither may take effect.
   */
  readonly sequenceOff: number;
  readonly elapsedMs: number;
}

type Step =
  | { readonly kind: 'apply'; readonly batch: Batch }
  | { readonly kind: 'save' | 'turn' | 'finish' | 'crash' | 'send' | 'upgrade' }
  | { readonly kind: 'budget'; readonly isOfPeer: boolean; readonly bytes: number | null }
  | { readonly kind: 'fail'; readonly at: 'begin' | 'put' | 'commit'; readonly puts: number }
  | { readonly kind: 'rewrite'; readonly from: number };

const batch: fc.Arbitrary<Batch> = fc.record({
  items: fc.array(logItem, { maxLength: 6 }),
  origin: fc.integer({ min: 1, max: nodes }),
  sequenceOff: fc.constantFrom(0, 0, 0, 0, -1, 1),
  elapsedMs: fc.nat(150),
});
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 10, arbitrary: fc.record({ kind: fc.constant('apply' as const), batch }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('save' as const) }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('turn' as const) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom('finish' as const, 'crash' as const, 'send' as const),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('fail' as const),
      at: fc.constantFrom('begin' as const, 'put' as const, 'commit' as const),
      puts: fc.nat(6),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('rewrite' as const), from: fc.nat(50) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('upgrade' as const) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('budget' as const),
      isOfPeer: fc.boolean(),
      bytes: fc.constantFrom(0, 0, 700_000, null),
    }),
  },
);

function metaAt(index: number): SnapshotMeta {
  return { index, term: 1, membership: { index: 0, data: Uint8Array.of(7) } };
}

/**
 * A log, a node that applies it and makes checkpoints, a peer that receives these, and a node that
 * only applies.
 */
class History {
  readonly #log: Entry[] = [];
  readonly #frames = new FrameWriter();
  readonly #reference = new CheckpointedNode(new MemoryCheckpointFiles());
  #files = new MemoryCheckpointFiles();
  #node = new CheckpointedNode(this.#files);
  #peerFiles = new MemoryCheckpointFiles();
  #peer = new CheckpointedNode(this.#peerFiles);
  #saving: Promise<void> | null = null;
  #nowMs = 1000;
  /** How often a state was loaded instead of replayed. */
  loaded = 0;
  /** How often such a state had its keys on disk. */
  loadedOnDisk = 0;
  /** The maximum number of waiting commands when states were compared. */
  waited = 0;
  /** The maximum size of incomplete uploads at that time. */
  uploadedBytes = 0;

  async run(steps: readonly Step[]): Promise<void> {
    for (const step of steps) await this.#run(step);
    await this.#finish();
    await this.#crash();
  }

  async #run(step: Step): Promise<void> {
    switch (step.kind) {
      case 'apply':
        return this.#apply(step.batch);
      case 'save':
        return this.#save();
      case 'turn':
        return this.#node.turn();
      case 'finish':
        return this.#finish();
      case 'crash':
        return this.#crash();
      case 'send':
        return this.#send();
      case 'upgrade':
        return this.#append(encodeFeaturesEntry(logFeatures, this.#nowMs));
      case 'budget': {
        const { keyspace } = step.isOfPeer ? this.#peer : this.#node;
        keyspace.diskSettings = step.bytes === null ? inMemory : onDisk(step.bytes);
        return;
      }
      case 'fail':
        return this.#files.failNext(step.at, step.puts);
      case 'rewrite':
        this.#files.rewriting = this.#files.written.slice(step.from, step.from + 5);
    }
  }

  #apply({ items, origin, sequenceOff, elapsedMs }: Batch): void {
    const builder = new BatchBuilder();
    const run = { node: origin, incarnation };
    for (const { db, frame } of items.flatMap((item) => this.#frames.framesOf(item, run))) {
      builder.add(db, frame, 0, frame.length);
    }
    const last = this.#reference.stateMachine.origins.lastSequence(origin, incarnation);
    const sequence = Math.max(1, last + 1 + sequenceOff);
    const data = builder.build({ node: origin, incarnation, sequence }, 0);
    this.#nowMs += elapsedMs;
    stampBatch(data, this.#nowMs, this.#log.length);
    this.#append(data);
  }

  #append(data: Uint8Array): void {
    const entry: Entry = { index: this.#log.length + 1, term: 1, kind: 'command', data };
    this.#log.push(entry);
    for (const node of [this.#reference, this.#node]) node.stateMachine.apply([entry]);
  }

  #save(): void {
    if (this.#saving !== null) return;
    const done = (): void => void (this.#saving = null);
    this.#saving = this.#node.store.save(metaAt(this.#log.length)).then(done, done);
  }

  async #finish(): Promise<void> {
    if (this.#saving !== null) await this.#node.finish(this.#saving);
  }

  /**
   * The process dies in the middle of its writes. A new one loads the checkpoint and replays the
   * log.
   */
  async #crash(): Promise<void> {
    this.#saving = null;
    this.#files = new MemoryCheckpointFiles(this.#files);
    const { diskSettings } = this.#node.keyspace;
    this.#node = new CheckpointedNode(this.#files);
    this.#node.keyspace.diskSettings = diskSettings;
    const opened = await this.#node.finish(this.#node.store.open());
    if (opened !== null) this.loaded++;
    this.#replay(this.#node, opened?.index ?? 0);
  }

  /**
   * The peer, whose state may be older, installs the checkpoint and applies the entries after it.
   */
  async #send(): Promise<void> {
    const reader = await this.#node.store.read();
    if (reader === null) return;
    const receiver = await this.#peer.store.receive(reader.meta);
    for (let chunk = await reader.next(5000); chunk !== null; chunk = await reader.next(5000)) {
      await receiver.write(chunk);
    }
    await this.#peer.finish(receiver.install());
    this.loaded++;
    this.#replay(this.#peer, reader.meta.index);
  }

  #replay(node: CheckpointedNode, index: number): void {
    expect(node.stateMachine.appliedIndex).toBe(index);
    if (node.keyspace.disk !== null) this.loadedOnDisk++;
    node.stateMachine.apply(this.#log.slice(index));
    const { keyspace, stateMachine } = this.#reference;
    expect(snapshotOf(node.keyspace) === snapshotOf(keyspace)).toBe(true);
    expect(replicatedSessions(node.stateMachine)).toEqual(replicatedSessions(stateMachine));
    this.waited = Math.max(this.waited, stateMachine.waiters.size);
    const uploads = stateMachine.uploads.list().map(({ receivedBytes }) => receivedBytes);
    this.uploadedBytes = Math.max(this.uploadedBytes, ...uploads);
  }
}

/** Replicated state that is not in keys. */
function replicatedSessions({ origins, watches, waiters, uploads }: KiwiStateMachine): unknown {
  return {
    origins: origins.list(),
    watches: watches.list(),
    waiters: waiters.list(),
    uploads: uploads.list().map(({ bytes, receivedBytes, ...upload }) => {
      const received = createHash('md5').update(bytes.subarray(0, receivedBytes)).digest('hex');
      return { ...upload, totalBytes: bytes.length, received };
    }),
  };
}

describe('A checkpoint and the entries after it', () => {
  it('give the same state as all entries', async () => {
    let loaded = 0;
    let loadedOnDisk = 0;
    let waited = 0;
    let uploadedBytes = 0;
    const steps = fc.array(step, { maxLength: 60, size: 'max' });
    await fc.assert(
      fc.property(steps, async (steps) => {
        const history = new History();
        await history.run(steps);
        loaded += history.loaded;
        loadedOnDisk += history.loadedOnDisk;
        waited = Math.max(waited, history.waited);
        uploadedBytes = Math.max(uploadedBytes, history.uploadedBytes);
      }),
      { numRuns: Number(process.env['RUNS'] ?? 30) },
    );
    expect(loaded).toBeGreaterThan(30);
    expect(loadedOnDisk).toBeGreaterThan(2);
    expect(waited).toBeGreaterThan(1);
    expect(uploadedBytes).toBeGreaterThan(262_144);
  }, 3_600_000);
});
