import type { Entry, HardState, LogIndex, Term } from '../core/types.ts';
import type { ConformanceCase } from './conformance-case.ts';
import { expectEqual, expectThat, rejectionCode } from './conformance-case.ts';
import {
  append,
  entries,
  entry,
  membership,
  plain,
  storageCase,
  texts,
  write,
} from './log-storage-case.ts';
import type { LogStorageSubject } from './log-storage-case.ts';
import { logResetCases } from './log-reset-cases.ts';

/** The contract of `LogStorage`, as cases for any test framework. */
export const logStorageSuite: readonly ConformanceCase<LogStorageSubject>[] = [
  storageCase('opens empty', async (_, { opened }) => {
    const hardState = { term: 0, votedFor: null, commitIndex: 0 };
    expectEqual(opened, stored(hardState, [1, 0]), 'what a new storage holds');
  }),

  storageCase('keeps its directory id, if it has one', async (storage, { restart }) => {
    const id = await storage.directoryId?.('a');
    const [reopened] = await restart();
    expectEqual(await reopened.directoryId?.('a'), id, 'the id after a restart');
  }),

  storageCase('returns what was written, in order and unaltered', async (storage) => {
    const written = [
      entry(1, 1, 'noop', ''),
      entry(2, 1, 'command', 'zwei'),
      entry(3, 2, 'membership', '{}'),
      { ...entry(4, 2), data: Uint8Array.from({ length: 256 }, (_, i) => i) },
    ];
    await append(storage, written);
    expectEqual(plain(await storage.read(1, 4, Infinity)), plain(written), 'the log');
    expectEqual(plain(await storage.read(2, 3, Infinity)), plain(written.slice(1, 3)), '2..3');
  }),

  storageCase('keeps log, terms and hard state after a restart', async (storage, { restart }) => {
    const hardState = { term: 3, votedFor: 'b', commitIndex: 2 };
    const entries = [entry(1, 1), entry(2, 1), entry(3, 3)];
    await write(storage, { hardState, entries });
    const [reopened, found] = await restart();
    expectEqual(found, stored(hardState, [1, 3], [1, 1], [3, 3]), 'the restart');
    expectEqual(plain(await reopened.read(1, 3, Infinity)), plain(entries), 'the log');
  }),

  storageCase(
    'writes a hard state without entries, and does not change it if null',
    async (s, { restart }) => {
      const hardState = { term: 5, votedFor: 'a', commitIndex: 0 };
      await write(s, { hardState });
      await append(s, [entry(1, 5)]);
      const [, found] = await restart();
      expectEqual(found, stored(hardState, [1, 1], [5, 1]), 'the restart');
    },
  ),

  storageCase('truncates and appends in one write', async (storage, { restart }) => {
    await append(storage, [entry(1, 1), entry(2, 1), entry(3, 2), entry(4, 2)]);
    const hardState = { term: 3, votedFor: null, commitIndex: 1 };
    await write(storage, { hardState, truncateFrom: 2, entries: [entry(2, 3, 'command', 'new')] });
    const expected = plain([entry(1, 1), entry(2, 3, 'command', 'new')]);
    expectEqual(plain(await storage.read(1, 9, Infinity)), expected, 'the log');
    const [reopened, found] = await restart();
    expectEqual(found, stored(hardState, [1, 2], [1, 1], [3, 2]), 'the restart');
    expectEqual(plain(await reopened.read(1, 2, Infinity)), expected, 'the log after the restart');
  }),

  storageCase('truncates without appending, down to nothing', async (storage, { restart }) => {
    await append(storage, [entry(1, 1), entry(2, 2)]);
    await write(storage, { truncateFrom: 1 });
    const [reopened, found] = await restart();
    const none = { term: 0, votedFor: null, commitIndex: 0 };
    expectEqual(found, stored(none, [1, 0]), 'the restart');
    await append(reopened, [entry(1, 3)]);
    expectEqual(plain(await reopened.read(1, 1, Infinity)), plain([entry(1, 3)]), 'the log');
  }),

  storageCase('keeps the order of writes that were not awaited', async (storage, { restart }) => {
    const writes = [];
    for (let i = 1; i <= 50; i++) writes.push(append(storage, [entry(i, 1)]));
    const replacement = entry(21, 2, 'command', 'instead');
    writes.push(write(storage, { truncateFrom: 21, entries: [replacement] }));
    expectEqual(
      plain(await storage.read(20, 30, Infinity)),
      plain([entry(20, 1), replacement]),
      'a read that sees every write called before it',
    );
    await Promise.all(writes);
    const [, found] = await restart();
    expectEqual(found.lastIndex, 21, 'the last index');
  }),

  storageCase(
    'makes all earlier writes durable together with the latest',
    async (storage, { restart }) => {
      const first = append(storage, [entry(1, 1)]);
      let firstDone = false;
      void first.then(() => (firstDone = true));
      await append(storage, [entry(2, 1)]);
      await Promise.resolve();
      expectThat(firstDone, 'the first write to be done when the second is');
      const [, found] = await restart();
      expectEqual(found.lastIndex, 2, 'the last index');
    },
  ),

  storageCase('stops a read at bytesMax, but never before the first entry', async (storage) => {
    await append(storage, [entry(1, 1), entry(2, 1), entry(3, 1)].map(hundredBytes));
    expectEqual((await storage.read(1, 3, 250)).length, 2, 'entries within 250 bytes');
    expectEqual((await storage.read(1, 3, 200)).length, 2, 'entries within 200 bytes');
    expectEqual((await storage.read(2, 3, 1)).length, 1, 'entries within 1 byte');
    expectEqual((await storage.read(2, 2, Infinity)).length, 1, 'entries 2..2');
  }),

  storageCase('forgets a compacted prefix and remembers where it ended', async (s, { restart }) => {
    await append(s, [entry(1, 1), entry(2, 1), entry(3, 2), entry(4, 3)]);
    await s.compact(3, 2);
    expectEqual(await rejectionCode(s.read(3, 4, Infinity)), 'RAFT_COMPACTED', 'the code');
    expectEqual(plain(await s.read(4, 4, Infinity)), plain([entry(4, 3)]), 'the rest');
    await append(s, [entry(5, 3)]);
    const [, found] = await restart();
    expectEqual([found.firstIndex, found.lastIndex, found.compactedTerm], [4, 5, 2], 'the restart');
    expectEqual(found.terms, [{ term: 3, firstIndex: 4 }], 'the terms');
  }),

  storageCase('compacts the whole log and continues after it', async (storage, { restart }) => {
    await append(storage, [entry(1, 1), entry(2, 2)]);
    await storage.compact(2, 2);
    await append(storage, [entry(3, 2)]);
    const [, found] = await restart();
    expectEqual([found.firstIndex, found.lastIndex, found.compactedTerm], [3, 3, 2], 'the restart');
  }),

  storageCase(
    'keeps a term run that begins in the compacted part',
    async (storage, { restart }) => {
      await append(storage, [entry(1, 1), entry(2, 1), entry(3, 1)]);
      await storage.compact(1, 1);
      const [, found] = await restart();
      // If the run began before the first stored entry, either index is valid.
      expectEqual(found.terms.length, 1, 'the number of runs');
      expectThat(
        (found.terms[0]?.firstIndex ?? 99) <= 2,
        'the run to reach the first stored entry',
      );
      expectEqual(found.terms[0]?.term, 1, 'its term');
    },
  ),

  storageCase('lists the membership entries that truncation leaves', async (s, { restart }) => {
    await append(s, [entry(1, 1), membership(2, 1, 'two'), entry(3, 1), membership(4, 1, 'four')]);
    await write(s, { truncateFrom: 3, entries: [entry(3, 2), membership(4, 2, '4')] });
    await append(s, [entry(5, 2), membership(6, 2, 'six')]);
    await write(s, { truncateFrom: 6 });
    const [, { memberships }] = await restart();
    expectEqual(texts(memberships), ['2 two', '4 4'], 'the memberships');
  }),

  storageCase('keeps the last membership that was compacted away', async (s, { restart }) => {
    await append(s, [
      membership(1, 1, 'one'),
      membership(2, 1, 'two'),
      entry(3, 1),
      membership(4, 1, '4'),
    ]);
    await s.compact(3, 1);
    const [reopened, found] = await restart();
    expectEqual(texts(found.memberships), ['2 two', '4 4'], 'the memberships');
    await reopened.compact(4, 1);
    const [, foundAgain] = await restart();
    expectEqual(texts(foundAgain.memberships), ['4 4'], 'the last one');
  }),

  storageCase('keeps the members when everything was compacted', async (s, { restart }) => {
    await append(s, [membership(1, 1, 'one'), entry(2, 1)]);
    await s.compact(9, 1);
    const [, found] = await restart();
    expectEqual(texts(found.memberships), ['1 one'], 'the memberships');
  }),

  storageCase('makes a compaction durable with the next write', async (s, { restart }) => {
    await append(s, entries(1, 20));
    void s.compact(15, 1);
    await append(s, [entry(21, 1)]);
    const [reopened, { firstIndex, lastIndex }] = await restart();
    expectEqual([firstIndex, lastIndex], [16, 21], 'the restart');
    expectEqual(await rejectionCode(reopened.read(15, 21, Infinity)), 'RAFT_COMPACTED', 'the code');
    expectEqual((await reopened.read(16, 21, Infinity)).length, 6, 'the entries left');
  }),

  storageCase('never moves its start back by a compaction', async (s, { restart }) => {
    await append(s, entries(1, 10));
    await s.compact(6, 1);
    await s.compact(4, 1);
    expectEqual((await s.read(7, 10, Infinity)).length, 4, 'the entries left');
    const [, { firstIndex, compactedTerm }] = await restart();
    expectEqual([firstIndex, compactedTerm], [7, 1], 'the restart');
  }),

  ...logResetCases,

  storageCase('refuses to write after it was closed', async (storage, { close }) => {
    await close();
    await rejectionCode(append(storage, [entry(1, 1)]));
  }),
];

function hundredBytes(e: Entry): Entry {
  return { ...e, data: new Uint8Array(100).fill(e.index) };
}

function stored(
  hardState: HardState,
  [firstIndex, lastIndex]: readonly [LogIndex, LogIndex],
  ...runs: readonly (readonly [Term, LogIndex])[]
): unknown {
  const terms = runs.map(([term, first]) => ({ term, firstIndex: first }));
  return { hardState, firstIndex, lastIndex, compactedTerm: 0, terms, memberships: [] };
}
