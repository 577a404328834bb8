import { logFeatures } from '@kiwi/commands';
import {
  catalogLimits,
  lineageTermsMax,
  parameterBytesMax,
  subscriberLimits,
  revocationBytesMax,
} from '@kiwi/state-machine';
import type { StoredState } from '@kiwi/state-machine';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;
/** The number with the most digits. */
const large = Number.MAX_SAFE_INTEGER;
const run = { node: 2 ** 32 - 1, incarnation: large };

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: Math.ceil(count) }, (_, i) => create(i));

/** A flat string that begins with `start`. JSON needs six bytes for each further character. */
function worst(length: number, start: string | number = '', filler = 1): string {
  const bytes = Buffer.alloc(length, filler);
  bytes.write(String(start), 'latin1');
  return bytes.toString('latin1');
}

/**
 * Every kind of replicated state at its limit, in its worst encoding. The type demands a value for
 * each new field.
 *
 * @param share of their limits that the lists in pages fill. The meta record is always full.
 */
export function fullState(share: number): {
  readonly [Field in keyof StoredState]: NonNullable<StoredState[Field]>;
} {
  const bytes = (mebibytes: number) => Math.ceil(mebibytes * mebibyte * share);
  const shards = 64;
  const slots = times(8192, (i) => ({ first: 2 * i, last: 2 * i }));
  const library = (i: number) =>
    `#!lua name=l${i}\nredis.register_function('f${i}', function() end) ${worst(mebibyte, '--')}`;
  const feedName = (i: number) => `${i}`.padEnd(64, 'f');
  return {
    features: logFeatures,
    microsecond: 1000,
    lineage: times(lineageTermsMax, (i) => ({
      term: large - i,
      id: 2 ** 32 - 1,
      firstIndex: large,
      lastIndex: large,
    })),
    clusterId: 'c'.repeat(36),
    // Only operators add to these two. Here, a new member has come each hour for ten years.
    skipped: times(10_000, (i) => `${large - i}-99999-ffffffff`),
    origins: times(87_600, (i) => ({ ...run, node: run.node - i, sequence: large })),
    parameters: times(1024, (i) => ({
      name: worst(parameterBytesMax, i),
      value: worst(parameterBytesMax),
    })),
    uploads: [{ ...run, upload: 1, bytes: Buffer.alloc(bytes(64), 1), receivedBytes: bytes(64) }],
    // At its full size, the JSON of the first script is longer than a string can be.
    scripts: [
      { source: worst(bytes(90), '--'), kind: 'loaded' },
      ...times(bytes(6) / 264, (i) => ({ source: `return ${i}`, kind: 'loaded' as const })),
      ...times(500, (i) => ({
        source: worst(bytes(1 / 16), `--${i}`),
        kind: 'evaluated' as const,
      })),
      ...times(32 * share, (i) => ({ source: library(i), kind: 'library' as const })),
    ],
    users: [
      ...times(52 * share, (i) => [`long${i}`, worst(mebibyte - 200, '~')] as const),
      ...times(9_900 * share, (i) => [`short${i}`, worst(100, '~')] as const),
    ].map(([name, rule]) => ({ name, rules: ['on', rule], selectors: [] })),
    // The 384 MiB of watches and waiters count the text of a key twice.
    watches: [
      times(500_000 * share, (i) => [0, `${i}`, true] as const),
      [[1, worst(bytes(32)), false] as const],
    ].map((keys, watcher) => ({ ...run, watcher, broken: false, keys })),
    waiters: times(64, (id) => {
      const key = worst(bytes(1), id);
      return { ...run, id, db: 0, keys: [key], args: ['BLPOP', key, '0'] };
    }),
    subscribers: times(128, (i) => {
      return ['channel', worst(Math.ceil(subscriberLimits.nameLength * share), i), large] as const;
    }),
    taken: {
      serial: large,
      pops: times(31, (i) => ({
        ...run,
        forwarder: large,
        serial: i + 1,
        db: 0,
        name: `pop${i}`,
        putBack: ['LPUSH', 'jobs', worst(bytes(1))],
      })),
    },
    following: {
      host: 'h'.repeat(255),
      port: 65_535,
      link: 'l'.repeat(36),
      isLinked: true,
      fault: worst(kibibyte),
      data: 'complete',
      replicationId: 'f'.repeat(40),
      offset: large,
      database: 15,
      heardMs: large,
      leftOut: times(250_000 * share, (i) => [15, worst(134, i), 'TSDB-TYPE'] as const),
    },
    feeds: {
      clock: [large, 0],
      // A feed of 64 GiB has a segment for each 4 MiB.
      feeds: times(64, (i) => ({
        definition: {
          name: feedName(i),
          db: 0,
          prefix: worst(kibibyte),
          events: ['set'],
          valueBytesMax: 65_536,
          bytesMax: 2 ** 36,
          ageMaxSeconds: 0,
          ttlSeconds: 0,
        },
        part: null,
        segments: times(16_384 * share, () => [large, large, large, 4 * mebibyte]),
        renewedMs: large,
      })),
    },
    feedCatalog: { version: large, serials: times(64, (i) => [feedName(i), large] as const) },
    revocations: {
      version: large,
      floor: 1,
      users: [{ name: worst(revocationBytesMax), rights: large, login: large, deletion: large }],
    },
    libraryChanges: { version: large, floor: 1, serials: [[worst(64 * kibibyte), large]] },
    // Its limit counts the characters of its JSON, and these take two bytes each.
    catalog: {
      version: large,
      indexes: times(catalogLimits.indexes, (i) => ({
        name: `i${i}`,
        serial: large,
        centres: [['v', 'c']],
        synonyms: [['tv', 'g']],
        args: ['SCHEMA', worst(catalogLimits.bytes >> 10, '', 0xff), 'TAG'],
      })),
      aliases: times(catalogLimits.aliases, (i) => [`a${i}`, `i${i}`] as const),
    },
    receipts: {
      senders: times(50_000, (i) => [`${i}`.padEnd(12, 's'), [large, large, large]] as const),
      dropped: [large, large, large],
    },
    room: {
      sharedBytes: 2 ** 40,
      commandBytes: 2 ** 40,
      totalBytes: 2 ** 40,
      unnamedBytes: 1,
      keys: times(256, (i) => ({
        db: 15,
        key: worst(kibibyte, i),
        formerBytes: 1,
        bytes: 2,
        totalBytes: 2 ** 40,
      })),
    },
    effects: { id: 'f'.repeat(40), offset: large, endsMs: large },
    pinnedDatabases: times(15, (i) => i + 1),
    pinChange: { serial: large, wanted: times(14, (i) => i + 1) },
    groups: {
      generation: 4_000,
      original: 1,
      later: times(shards - 1, (i) => ({ generation: i + 1, founders: times(9, (id) => id + 1) })),
    },
    slots: {
      epoch: large,
      slots,
      count: shards,
      floor: large,
      heldUntilMs: large,
      changes: times(64, (i) => ({ first: i, last: i, epoch: large })),
      follows: times(shards, (i) => [i, large] as const),
      returned: times(shards, (i) => [i, large] as const),
      outgoing: null,
      incoming: null,
      strays: [{ db: 0, args: ['LPUSH', 'jobs', worst(bytes(32))], address: null }],
    },
    resharding: {
      serial: large,
      takesSlots: true,
      plan: {
        id: large,
        from: 1,
        to: shards,
        allowsPause: true,
        slots: 16_384,
        heavy: slots,
        phase: 'moving',
        startedMs: large,
        phaseMs: large,
        movingMs: 0,
        keys: 0,
        bytes: 0,
      },
    },
  };
}
