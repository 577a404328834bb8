import { expect, it } from '@jest/globals';
import { feedValueOf } from '@kiwi/commands';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '@kiwi/keyspace';
import { MemoryCheckpoint, MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { loadLua } from '@kiwi/scripting/node';
import { FeedMember } from '../testing/feed-member.ts';
import { randomCommands } from '../testing/random-commands.ts';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 2) }, (_, i) => firstSeed + i);
const valueBytesMax = 2000;

/** What a reader should know of each key. It includes overdue keys, which are not deleted yet. */
function contentOf({ keyspace }: FeedMember): Map<string, string> {
  const db = keyspace.databases[0] as Database;
  keyspace.clock.keepsExpired = true;
  const content = [...db.keys()].map((key): [string, string] => {
    const type = db.typeOf(key) ?? 'string';
    return [key, [type, db.deadline(key), feedValueOf(db, key, type, valueBytesMax)].join()];
  });
  keyspace.clock.keepsExpired = false;
  return new Map(content);
}

/** A reader's copy. After a reset, it begins again from the data. */
class Copy {
  keys = new Map<string, string>();
  #known = 0;

  follow(member: FeedMember): void {
    const records = member.records('all').slice(this.#known);
    this.#known += records.length;
    for (const { op, key = '', type, deadline, value } of records) {
      if (op === 'set') this.keys.set(key, [type, deadline, value].join());
      else this.keys.delete(key);
    }
    if (records.some(({ op }) => op === 'reset')) this.keys = contentOf(member);
  }
}

it.each(seeds)('members write the same records, from which the data follow (%i)', async (seed) => {
  const random = new SeededRandom(seed);
  const [steady, restarting, cold] = [0, 1, 2].map(() => new FeedMember(loadLua)) as [
    FeedMember,
    FeedMember,
    FeedMember,
  ];
  const members = [steady, restarting, cold];
  const [checkpoint, runs] = [new MemoryCheckpoint(), new MemoryRuns()];
  const copy = new Copy();
  cold.keyspace.diskSettings = onDisk(0);
  for (const member of members) {
    member.apply(
      `FEED CREATE all VALUES ${valueBytesMax}`,
      'FEED CREATE tiny MAXBYTES 9kb MAXAGE 3',
    );
  }
  for (let entry = 1; entry <= 200; entry++) {
    const [commands, ms] = [randomCommands(random, 1), random.below(200)];
    for (const member of members) {
      member.nowMs += ms;
      member.apply(...commands);
    }
    copy.follow(steady);
    expect(copy.keys).toEqual(contentOf(steady));
    if (entry % 10 !== 0) continue;
    checkpoint.write(restarting.keyspace.beginCut());
    checkpoint.loadInto(restarting.keyspace);
    await runs.save(cold.keyspace);
    runs.loadInto(cold.keyspace);
    for (const { machine } of [restarting, cold])
      machine.load(machine.appliedIndex, machine.save());
  }
  expect(steady.records('all').length).toBeGreaterThan(100);
  for (const member of [restarting, cold]) {
    for (const name of ['all', 'tiny']) expect(member.records(name)).toEqual(steady.records(name));
    expect(member.keyspace.feeds.stored()).toEqual(steady.keyspace.feeds.stored());
  }
});
