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
import type { SnapshotStoreSubject } from './snapshot-store-case.ts';
import { snapshotTransferCases } from './snapshot-transfer-cases.ts';

/** The contract of `SnapshotStore`, as cases for any test framework. */
export const snapshotStoreSuite: readonly ConformanceCase<SnapshotStoreSubject>[] = [
  snapshotCase('opens without a snapshot and does not change the state', async (_, open) => {
    const { run, opened } = await open('b', (one) => one.set('own', 'state'));
    expectEqual(opened, null, 'what an empty disk holds');
    expectContents(run, { own: 'state' }, 'the state');
    expectThat((await run.store.read()) === null, 'there is nothing to read');
  }),

  ...[
    meta(1),
    meta(7, 3, 5),
    // Above 32 bits, which a log may reach in time.
    meta(2 ** 40 + 1, 2 ** 33, 2 ** 40),
  ].map((snapshot) =>
    snapshotCase(
      `gives back state and meta after a restart, at index ${snapshot.index}`,
      async (run, open) => {
        fill(run, 'kept', 50);
        run.set('', 'an empty key');
        run.set('empty', '');
        const expected = run.contents();
        await run.store.save(snapshot);
        await expectAfterRestart(open, snapshot, expected);
      },
    ),
  ),

  snapshotCase('captures the state when save is called', async (run, open) => {
    fill(run, 'before', 3000, 100);
    const expected = { ...run.contents() };
    const saved = run.store.save(meta(10));
    fill(run, 'after', 3000, 100);
    run.set('new', 'after');
    run.set('key 7', null);
    await saved;
    const later = { ...run.contents() };
    const again = await open('a');
    expectContents(again.run, expected, 'the state that was saved');
    expectThat(later['key 7'] === undefined, 'what was written meanwhile stays');
  }),

  snapshotCase('keeps the newest of several snapshots', async (run, open) => {
    for (let index = 1; index <= 6; index++) {
      fill(run, `round ${index}`, 10 * index);
      run.set(`key ${index}`, null);
      await run.store.save(meta(index, index, index));
    }
    run.set('never saved', 'lost with the process');
    const expected = { ...run.contents() };
    delete expected['never saved'];
    await expectAfterRestart(open, meta(6, 6, 6), expected);
    const third = await open('a');
    expectContents(third.run, expected, 'a second restart');
  }),

  snapshotCase('drops removed data, down to an empty state', async (run, open) => {
    fill(run, 'large', 300, 10_000);
    await run.store.save(meta(1));
    for (const key of Object.keys(run.contents())) if (key !== 'key 1') run.set(key, null);
    await run.store.save(meta(2));
    const again = await open('a');
    expectEqual(Object.keys(again.run.contents()), ['key 1'], 'what is left');
    again.run.set('key 1', null);
    await again.run.store.save(meta(3));
    await expectAfterRestart(open, meta(3), {});
  }),

  snapshotCase('also has bytes to send for an empty state', async (run, open) => {
    await run.store.save(meta(9));
    const bytes = await readAll(run.store, 1000);
    expectThat(bytes.byteLength > 0, 'there is a byte at least');
    const { run: other } = await open('b');
    other.set('own', 'goes');
    await install(other, meta(9), bytes);
    expectContents(other, {}, 'the state');
  }),

  snapshotCase('keeps the previous snapshot if a save fails', async (run, open) => {
    fill(run, 'first', 200);
    const first = { ...run.contents() };
    await run.store.save(meta(1));
    fill(run, 'second', 200);
    run.breakNextSave();
    await rejectionCode(Promise.resolve().then(() => run.store.save(meta(2))));
    const reader = await run.store.read();
    expectEqual(plainMeta(reader?.meta ?? null), plainMeta(meta(1)), 'what is read');
    await reader?.close();
    await expectAfterRestart(open, meta(1), first);
  }),

  snapshotCase('saves everything with the next snapshot after a failure', async (run, open) => {
    fill(run, 'first', 200);
    await run.store.save(meta(1));
    fill(run, 'second', 100);
    run.set('key 150', null);
    run.breakNextSave();
    await rejectionCode(Promise.resolve().then(() => run.store.save(meta(2))));
    run.set('third', 'after the failure');
    const expected = { ...run.contents() };
    await run.store.save(meta(3));
    await expectAfterRestart(open, meta(3), expected);
  }),

  snapshotCase('has no snapshot if the first save fails', async (run, open) => {
    fill(run, 'first', 20);
    run.breakNextSave();
    await rejectionCode(Promise.resolve().then(() => run.store.save(meta(1))));
    expectThat((await run.store.read()) === null, 'there is nothing to read');
    const again = await open('a');
    expectEqual(again.opened, null, 'what a restart finds');
  }),

  snapshotCase('gives the same bytes whatever the size of the chunks', async (run) => {
    fill(run, 'read', 40);
    await run.store.save(meta(4));
    const whole = [...(await readAll(run.store, 1 << 20))];
    for (const bytesMax of [1, 7, 100, 4096]) {
      const read = [...(await readAll(run.store, bytesMax))];
      expectEqual(read, whole, `the bytes in chunks of ${bytesMax}`);
    }
  }),

  snapshotCase('keeps a snapshot readable while newer ones are saved', async (run, open) => {
    fill(run, 'old', 100, 1000);
    const expected = { ...run.contents() };
    await run.store.save(meta(1, 1, 1));
    const early = await run.store.read();
    const late = await run.store.read();
    if (early === null || late === null) throw new Error('expected a snapshot to read');
    const { run: other } = await open('b');
    const receiver = await other.store.receive(early.meta);
    for (let chunk = await early.next(3000), i = 2; chunk; chunk = await early.next(3000), i++) {
      fill(run, `new ${i}`, 100, 1000);
      if (i < 6) await run.store.save(meta(i));
      await receiver.write(chunk);
    }
    await early.close();
    await receiver.install();
    expectContents(other, expected, 'the state that was read');
    // Closing the first reader does not affect the second.
    expectEqual(plainMeta(late.meta), plainMeta(meta(1, 1, 1)), 'the meta of the second');
    expectThat((await late.next(100)) !== null, 'the second one reads on');
    await late.close();
  }),

  snapshotCase('can be closed twice', async ({ store }) => {
    await store.close();
    await store.close();
  }),

  ...snapshotTransferCases,
];
