import type { LogIndex, SnapshotMeta, Term } from '../core/types.ts';
import type { SnapshotStore } from '../ports/snapshot-store.ts';
import type { ConformanceCase } from './conformance-case.ts';
import { expectEqual, expectThat } from './conformance-case.ts';

/** The store of one run of a node, with a state machine that maps keys to texts. */
export interface SnapshotStoreRun {
  /** The store is not open yet. */
  readonly store: SnapshotStore;
  /** Changes the state; null removes the key. */
  set(key: string, value: string | null): void;
  /** The whole state. */
  contents(): Readonly<Record<string, string>>;
  /** Makes the next `save` fail midway, for example because the disk is full. */
  breakNextSave(): void;
}

/** The disks of several nodes, empty at first. */
export interface SnapshotStoreSubject {
  /**
   * Starts a new run of this node on its disk, with an empty state machine. Called again after the
   * previous store was closed, to check what a restarted process would find.
   */
  start(node: string): Promise<SnapshotStoreRun>;
  /** Removes the disks. */
  dispose(): Promise<void>;
}

/** Starts or restarts a node, and opens its store. `prepare` runs in between. */
export type Open = (
  node: string,
  prepare?: (run: SnapshotStoreRun) => void,
) => Promise<{ readonly run: SnapshotStoreRun; readonly opened: SnapshotMeta | null }>;

/** Runs a case on the opened store of node `a`. The suite closes all stores. */
export function snapshotCase(
  name: string,
  body: (run: SnapshotStoreRun, open: Open) => Promise<void>,
): ConformanceCase<SnapshotStoreSubject> {
  return {
    name,
    async run(factory) {
      const subject = await factory();
      const stores = new Map<string, SnapshotStore>();
      const open: Open = async (node, prepare) => {
        await stores.get(node)?.close();
        const run = await subject.start(node);
        stores.set(node, run.store);
        prepare?.(run);
        return { run, opened: await run.store.open() };
      };
      try {
        await body((await open('a')).run, open);
        for (const store of stores.values()) await store.close();
      } finally {
        await subject.dispose();
      }
    },
  };
}

export function meta(index: LogIndex, term: Term = 1, membershipIndex: LogIndex = 0): SnapshotMeta {
  const data = Uint8Array.of(0, 255, 10, membershipIndex % 256);
  return { index, term, membership: { index: membershipIndex, data } };
}

/** Metadata as plain data, so that any kind of byte array can be compared. */
export function plainMeta(snapshot: SnapshotMeta | null): unknown {
  if (snapshot === null) return null;
  const { index, term, membership } = snapshot;
  return { index, term, membership: { index: membership.index, data: [...membership.data] } };
}

/** Sets `count` keys to values that only this run uses. */
export function fill(run: SnapshotStoreRun, name: string, count: number, valueBytes = 20): void {
  for (let i = 0; i < count; i++) run.set(`key ${i}`, `${name} ${i} `.padEnd(valueBytes, 'x'));
}

export function expectContents(
  run: SnapshotStoreRun,
  expected: Readonly<Record<string, string>>,
  what: string,
): void {
  expectEqual(sorted(run.contents()), sorted(expected), what);
}

/** The newest snapshot as bytes. */
export async function readAll(store: SnapshotStore, bytesMax: number): Promise<Uint8Array> {
  const reader = await store.read();
  if (reader === null) throw new Error('expected a snapshot to read');
  const chunks: Uint8Array[] = [];
  for (let chunk = await reader.next(bytesMax); chunk; chunk = await reader.next(bytesMax)) {
    expectThat(chunk.byteLength > 0, 'no chunk is empty');
    // The reader must not reuse the chunk, because it is kept beyond the next call.
    chunks.push(chunk);
  }
  expectThat((await reader.next(bytesMax)) === null, 'the end is final');
  await reader.close();
  return joined(chunks);
}

/** Installs these bytes on a run, in chunks of this size. */
export async function install(
  { store }: SnapshotStoreRun,
  snapshot: SnapshotMeta,
  bytes: Uint8Array,
  chunkBytes = 1000,
): Promise<void> {
  const receiver = await store.receive(snapshot);
  try {
    for (let i = 0; i < bytes.byteLength; i += chunkBytes) {
      await receiver.write(bytes.slice(i, i + chunkBytes));
    }
    await receiver.install();
  } catch (error) {
    await receiver.abort();
    throw error;
  }
}

/** Restarts node `a`, which must find this snapshot and this state. */
export async function expectAfterRestart(
  open: Open,
  snapshot: SnapshotMeta,
  contents: Readonly<Record<string, string>>,
): Promise<SnapshotStoreRun> {
  const { run, opened } = await open('a');
  expectEqual(plainMeta(opened), plainMeta(snapshot), 'what a restart finds');
  expectContents(run, contents, 'its state');
  return run;
}

function sorted(contents: Readonly<Record<string, string>>): unknown {
  return Object.entries(contents).sort(([a], [b]) => (a < b ? -1 : 1));
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0));
  let position = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, position);
    position += chunk.byteLength;
  }
  return bytes;
}
