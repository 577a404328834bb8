import type { ConformanceCase } from './conformance-case.ts';
import { expectEqual, expectThat, rejectionCode } from './conformance-case.ts';
import {
  expectAfterRestart,
  expectContents,
  fill,
  install,
  meta,
  plainMeta,
  readAll,
  snapshotCase,
} from './snapshot-store-case.ts';
import type { Open, SnapshotStoreRun, SnapshotStoreSubject } from './snapshot-store-case.ts';

/** The contract of a store for snapshots received from a peer. */
export const snapshotTransferCases: readonly ConformanceCase<SnapshotStoreSubject>[] = [
  ...[1, 13, 1000, 1 << 20].map((chunkBytes) =>
    snapshotCase(
      `replaces state and snapshot by those of a peer, in chunks of ${chunkBytes}`,
      async (run, open) => {
        const { bytes, contents } = await snapshotOfPeer(open, 60);
        fill(run, 'own', 100);
        run.set('own alone', 'goes');
        await run.store.save(meta(3));
        await install(run, peerMeta, bytes, chunkBytes);
        expectContents(run, contents, 'the state');
        run.set('after', 'is lost with the process');
        await expectAfterRestart(open, peerMeta, contents);
      },
    ),
  ),

  snapshotCase('sends a snapshot that it received from a peer', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 60);
    await install(run, peerMeta, bytes);
    const { run: third } = await open('c');
    await install(third, peerMeta, await readAll(run.store, 500));
    expectContents(third, contents, 'the state of the third');
  }),

  snapshotCase('receives a snapshot of several megabytes', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 300, 10_000);
    await install(run, peerMeta, bytes, 300_000);
    expectContents(run, contents, 'the state');
    const again = await open('a');
    expectContents(again.run, contents, 'the state after a restart');
  }),

  snapshotCase('saves what is applied after an installation', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 60);
    fill(run, 'own', 100);
    await run.store.save(meta(3));
    await install(run, peerMeta, bytes);
    run.set('key 5', null);
    run.set('key 6', 'changed');
    await run.store.save(meta(50, 9));
    const again = await open('a');
    const { 'key 5': gone, ...rest } = contents;
    expectThat(gone !== undefined, 'the peer had the key');
    expectEqual(plainMeta(again.opened), plainMeta(meta(50, 9)), 'what a restart finds');
    expectContents(again.run, { ...rest, 'key 6': 'changed' }, 'its state');
  }),

  snapshotCase('makes its own snapshots while it receives one', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 60);
    fill(run, 'own', 30);
    const receiver = await run.store.receive(peerMeta);
    await receiver.write(bytes.slice(0, 40));
    await run.store.save(meta(3));
    await receiver.write(bytes.slice(40));
    run.set('own alone', 'goes');
    await run.store.save(meta(4));
    await receiver.install();
    expectContents(run, contents, 'the state');
    const again = await open('a');
    expectEqual(plainMeta(again.opened), plainMeta(peerMeta), 'what a restart finds');
  }),

  snapshotCase('discards an aborted snapshot, and accepts another', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 60);
    const own = await withOwnSnapshot(run);
    for (const share of [0, 0.5, 1]) {
      const receiver = await run.store.receive(peerMeta);
      await receiver.write(bytes.slice(0, Math.floor(bytes.byteLength * share)));
      await receiver.abort();
      await receiver.abort();
      await expectOwn(run, own);
    }
    const again = await open('a');
    expectEqual(plainMeta(again.opened), plainMeta(ownMeta), 'what a restart finds');
    await install(again.run, peerMeta, bytes);
    expectContents(again.run, contents, 'the state of the peer');
  }),

  snapshotCase(
    'abandons the snapshot that it is receiving when it is closed',
    async (run, open) => {
      const { bytes } = await snapshotOfPeer(open, 60);
      const own = await withOwnSnapshot(run);
      const receiver = await run.store.receive(peerMeta);
      await receiver.write(bytes.slice(0, 100));
      await expectAfterRestart(open, ownMeta, own);
    },
  ),

  snapshotCase('refuses a snapshot that is truncated anywhere', async (run, open) => {
    const { bytes, contents } = await snapshotOfPeer(open, 12);
    const own = await withOwnSnapshot(run);
    for (const length of places(bytes.byteLength)) {
      await rejectionCode(install(run, peerMeta, bytes.slice(0, length)));
      await expectOwn(run, own);
    }
    const again = await open('a');
    expectEqual(plainMeta(again.opened), plainMeta(ownMeta), 'what a restart finds');
    await install(again.run, peerMeta, bytes);
    expectContents(again.run, contents, 'the same one, whole');
  }),

  snapshotCase('refuses a snapshot with a changed bit anywhere', async (run, open) => {
    const { bytes } = await snapshotOfPeer(open, 12);
    const own = await withOwnSnapshot(run);
    for (const [i, place] of places(bytes.byteLength).entries()) {
      const altered = bytes.slice();
      altered[place] = (altered[place] ?? 0) ^ (1 << (i % 8));
      await rejectionCode(install(run, peerMeta, altered));
      await expectOwn(run, own);
    }
    const again = await open('a');
    expectContents(again.run, own, 'the state after a restart');
  }),

  snapshotCase('refuses a snapshot with bytes after its end', async (run, open) => {
    const { bytes } = await snapshotOfPeer(open, 12);
    const own = await withOwnSnapshot(run);
    const longer = new Uint8Array(bytes.byteLength + 1);
    longer.set(bytes);
    await rejectionCode(install(run, peerMeta, longer));
    await expectOwn(run, own);
  }),
];

const ownMeta = meta(3, 1, 2);
const peerMeta = meta(40, 8, 0);

/** The snapshot that the store of node `b` reads for its own state. */
async function snapshotOfPeer(
  open: Open,
  keys: number,
  valueBytes = 20,
): Promise<{ readonly bytes: Uint8Array; readonly contents: Record<string, string> }> {
  const { run: peer } = await open('b');
  fill(peer, 'of the peer', keys, valueBytes);
  peer.set('alone', 'with the peer');
  await peer.store.save(peerMeta);
  const bytes = await readAll(peer.store, 1 << 20);
  const contents = { ...peer.contents() };
  await peer.store.close();
  return { bytes, contents };
}

/** Creates a snapshot. Returns the state. */
async function withOwnSnapshot(run: SnapshotStoreRun): Promise<Readonly<Record<string, string>>> {
  fill(run, 'own', 20);
  await run.store.save(ownMeta);
  return { ...run.contents() };
}

async function expectOwn(
  run: SnapshotStoreRun,
  own: Readonly<Record<string, string>>,
): Promise<void> {
  expectContents(run, own, 'the state after a refusal');
  const reader = await run.store.read();
  expectEqual(plainMeta(reader?.meta ?? null), plainMeta(ownMeta), 'the snapshot after a refusal');
  await reader?.close();
}

/** Positions below `length`: the first and last ones, and some in between. */
function places(length: number): readonly number[] {
  const chosen = new Set<number>();
  for (let i = 0; i <= 40; i++) chosen.add(Math.floor((i * (length - 1)) / 40));
  for (let i = 1; i <= 16; i++) chosen.add(Math.max(0, length - i)).add(Math.min(i, length - 1));
  return [...chosen].sort((a, b) => a - b);
}
