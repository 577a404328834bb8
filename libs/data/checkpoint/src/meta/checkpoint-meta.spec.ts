import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { emptyState, logFeatures, scriptKinds } from '@kiwi/state-machine';
import { decodeCheckpointMeta } from './decode-meta.ts';
import { encodeCheckpointMeta } from './encode-meta.ts';
import type { CheckpointMeta } from './checkpoint-meta.ts';

const formerFeatures = logFeatures.slice(0, logFeatures.indexOf('seventhRevision'));
const recordOf = (meta: CheckpointMeta) => encodeCheckpointMeta(meta).record;

const count = fc.nat(Number.MAX_SAFE_INTEGER);
const anyParts = fc.record({
  release: fc.string(),
  snapshot: fc.record({
    index: count,
    term: count,
    membership: fc.record({ index: count, data: fc.uint8Array() }),
  }),
  origins: fc.array(fc.record({ node: count, incarnation: count, sequence: count })),
  waiters: fc.array(
    fc
      .record({
        node: count,
        incarnation: count,
        id: count,
        db: fc.nat(15),
        keys: fc.array(fc.string()),
        args: fc.array(fc.string({ unit: 'binary' })),
        reservation: fc.option(
          fc.record(
            {
              key: fc.string(),
              group: fc.string(),
              count,
              isLast: fc.boolean(),
              copy: fc.record({ deadlineMs: count, commands: fc.array(fc.array(fc.string())) }),
            },
            { requiredKeys: ['key', 'group', 'count'] },
          ),
          {
            nil: undefined,
          },
        ),
      })
      .chain((waiter) => fc.constantFrom(waiter, { ...waiter, name: 'pop', forwarder: 3 })),
  ),
  taken: fc.record({
    serial: count,
    pops: fc.array(
      fc.record({
        node: count,
        incarnation: count,
        forwarder: count,
        serial: count,
        db: fc.nat(15),
        name: fc.string(),
        putBack: fc.array(fc.string({ unit: 'binary' })),
      }),
    ),
  }),
  scripts: fc.array(
    fc.record({ source: fc.string({ unit: 'binary' }), kind: fc.constantFrom(...scriptKinds) }),
  ),
  users: fc.array(
    fc
      .record({ name: fc.string({ unit: 'binary' }), key: fc.stringMatching(/^[^\s\0*]*$/) })
      .map(({ name, key }) => ({ name, rules: ['on', `~${key}`], selectors: [['+get', '&c']] })),
  ),
  clusterId: fc.string(),
  skipped: fc.array(fc.string()),
  features: fc.subarray([...logFeatures]),
  following: fc.option(
    fc.record({
      host: fc.string(),
      port: fc.nat(65535),
      link: fc.string(),
      isLinked: fc.boolean(),
      fault: fc.string(),
      data: fc.constantFrom('none', 'partial', 'complete'),
      replicationId: fc.string(),
      offset: count,
      database: fc.nat(15),
      heardMs: count,
      leftOut: fc.option(fc.array(fc.tuple(fc.nat(15), fc.option(fc.string()), fc.string())), {
        nil: undefined,
      }),
      loss: fc.option(fc.record({ reason: fc.string(), isHalted: fc.boolean() }), {
        nil: undefined,
      }),
    }),
  ),
  watches: fc.array(
    fc.record({
      node: count,
      incarnation: count,
      watcher: count,
      broken: fc.boolean(),
      keys: fc.array(fc.tuple(fc.nat(15), fc.string({ unit: 'binary' }), fc.boolean())),
    }),
  ),
  uploads: fc.array(
    fc.record({
      node: count,
      incarnation: count,
      upload: count,
      totalBytes: fc.integer({ min: 1000, max: 2 ** 29 }),
      receivedBytes: fc.nat(1000),
    }),
  ),
});

const anyMeta = anyParts.map((parts) => ({ ...emptyState, ...parts }));

function plain(meta: CheckpointMeta) {
  const { release, snapshot, origins, watches, waiters, uploads, scripts, users } = meta;
  const { clusterId, following, features, skipped, taken } = meta;
  const { index, term, membership } = snapshot;
  return {
    release,
    index,
    term,
    at: membership.index,
    data: [...membership.data],
    origins,
    watches,
    waiters,
    taken,
    uploads,
    scripts,
    users,
    clusterId,
    following,
    features,
    skipped,
  };
}

describe('the metadata of a checkpoint', () => {
  it('is decoded to what was encoded', async () => {
    await fc.assert(
      fc.property(anyMeta, (meta) => {
        const { record, lists } = encodeCheckpointMeta(meta);
        expect(plain(decodeCheckpointMeta(record).withLists(lists))).toEqual(plain(meta));
      }),
    );
  });

  it('keeps founded groups and a plan, also with fields that it does not check', async () => {
    const [meta] = await fc.sample(anyMeta, { numRuns: 1, seed: 7 });
    const order = { from: 2, to: 4, allowsPause: false, slots: 9, heavy: [{ first: 7, last: 9 }] };
    const progress = { id: 1, startedMs: 5, phaseMs: 6, movingMs: 0, keys: 4, bytes: 60 };
    const plan = { ...order, ...progress, phase: 'moving', copiesDefinitions: true } as const;
    const parts = {
      groups: { generation: 4, original: 1, later: [{ generation: 4, founders: [3] }] },
      resharding: { serial: 1, takesSlots: true, plan },
    };
    const record = recordOf({ ...(meta as CheckpointMeta), ...parts });
    expect(decodeCheckpointMeta(record)).toMatchObject(parts);
  });

  it('is refused in another format, with an error that names its release', () => {
    const later = Buffer.from('{"format":8,"release":"9.1.0"}');
    expect(() => decodeCheckpointMeta(later)).toThrow(
      'The checkpoint has format 8, this release reads formats 3 to 7. Kiwi 9.1.0 wrote it: run that release, or a newer one.',
    );
  });

  it('has a format of earlier releases until the log enables features', async () => {
    const formatOf = (meta: CheckpointMeta) =>
      (JSON.parse(Buffer.from(recordOf(meta)).toString()) as { format: number }).format;
    await fc.assert(
      fc.property(anyMeta, (meta) => {
        expect(formatOf({ ...meta, features: [] })).toBeLessThanOrEqual(5);
        expect(formatOf({ ...meta, features: formerFeatures })).toBe(6);
      }),
    );
  });

  it('is refused with a log feature of a later release', async () => {
    const [meta] = await fc.sample(anyMeta, { numRuns: 1, seed: 7 });
    const later = { ...meta, release: '9.1.0', features: ['later'] } as unknown as CheckpointMeta;
    expect(() => decodeCheckpointMeta(recordOf(later))).toThrow(
      "The checkpoint needs the log feature 'later', which this release lacks. Kiwi 9.1.0 wrote it",
    );
  });

  it.each([
    [{ watches: [[1, 1, 1, false, [[0, 'secret', 'no']]]] }, 'watches.0'],
    [{ uploads: [[1, 1, 1, 5, 6]] }, 'uploads.0'],
    [{ revocations: { version: 1, floor: -1, users: [] } }, 'revocations.floor'],
    [{ groups: { generation: 1, original: 1, later: [null] } }, 'groups.later.0'],
    [{ resharding: { serial: 1, takesSlots: true, plan: { to: 4 } } }, 'resharding.plan.id'],
    [{ pinnedDatabases: [0, 2 ** 40] }, 'pinnedDatabases.1'],
  ])('is refused with %j, and the error names the field', async (damage, path) => {
    const [meta] = await fc.sample(anyMeta, { numRuns: 1, seed: 7 });
    const fields = JSON.parse(Buffer.from(recordOf(meta as CheckpointMeta)).toString()) as object;
    const record = Buffer.from(JSON.stringify({ ...fields, ...damage }));
    expect(() => decodeCheckpointMeta(record)).toThrow(
      `The description of the checkpoint has no valid field ${path}.`,
    );
  });

  it('is refused if any field is missing', async () => {
    const [meta] = await fc.sample(anyMeta, { numRuns: 1, seed: 7 });
    const former = { ...(meta as CheckpointMeta), features: formerFeatures };
    const fields = JSON.parse(Buffer.from(recordOf(former)).toString());
    // Checkpoints of earlier releases lack some of them.
    const optional = ['uploads', 'scripts', 'users', 'clusterId', 'following', 'skipped'];
    const required = Object.keys(fields as object).filter((name) => !optional.includes(name));
    for (const name of required) {
      const rest = { ...(fields as object), [name]: undefined };
      expect(() => decodeCheckpointMeta(Buffer.from(JSON.stringify(rest)))).toThrow(
        expect.objectContaining({ code: 'KIWI_CHECKPOINT_CORRUPT' }),
      );
    }
    expect(() => decodeCheckpointMeta(Buffer.from('x'))).toThrow(/is not JSON/);
  });
});
