import { expect, it } from '@jest/globals';
import { checkArity, feedValueOf } from '@kiwi/commands';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database, KeyFacts } from '@kiwi/keyspace';
import { MemoryCheckpoint, MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { randomGroupCommands } from '@kiwi/redis-oracle';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { FeedMember } from '../testing/feed-member.ts';
import type { FeedRecord } from '../testing/feed-member.ts';
import { randomCommands } from '../testing/random-commands.ts';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 2) }, (_, i) => firstSeed + i);
const valueBytesMax = 2000;

/** What a reader should know of each key. It includes overdue keys, which are not deleted yet. */
function contentOf({ keyspace }: FeedMember): Map<string, string> {
  const db = keyspace.databases[0] as Database;
  keyspace.clock.keepsExpired = true;
  const content = [...db.keys()].map((key): [string, string] => {
    const value = feedValueOf(db, key, db.factsOf(key) as KeyFacts, valueBytesMax);
    return [key, [db.typeOf(key), db.deadline(key), value].join()];
  });
  keyspace.clock.keepsExpired = false;
  return new Map(content);
}

/** A reader's copy. After a reset, it begins again from the data. */
class Copy {
  keys = new Map<string, string>();
  #known = 0;

  /** Returns the new records. */
  follow(member: FeedMember): FeedRecord[] {
    const records = member.records('all', this.#known);
    this.#known += records.length;
    for (const { op, key = '', type, deadline, value } of records) {
      if (op === 'set') this.keys.set(key, [type, deadline, value].join());
      else this.keys.delete(key);
    }
    if (records.some(({ op }) => op === 'reset')) this.keys = contentOf(member);
    return records;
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
  const checkpoint = new MemoryCheckpoint();
  const runs = new MemoryRuns();
  const copy = new Copy();
  cold.keyspace.diskSettings = onDisk(0);
  for (const member of members) {
    member.apply(
      `FEED CREATE all VALUES ${valueBytesMax}`,
      'FEED CREATE tiny MAXBYTES 9kb MAXAGE 3',
    );
  }
  for (let entry = 1; entry <= 200; entry++) {
    const commands = randomCommands(random, 1);
    const ms = random.below(200);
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

/** Calls that meet the same few keys, whose deadlines and those of their fields soon pass. */
function denseCalls(random: SeededRandom): string[][] {
  const calls = [1, 2, 3, 4].flatMap(() => randomGroupCommands(random.below(2 ** 31), 80));
  return calls.flatMap((args) => {
    const [, key = '', field = ''] = args;
    const ms = String(1 + random.below(8));
    if (!random.chance(0.2)) return [args];
    const deadline = ['HPEXPIRE', key, ms, 'FIELDS', '3', field, 'f', 'g'];
    return [args, random.chance(0.3) ? ['PEXPIRE', key, ms] : deadline];
  });
}

it.each(seeds)('every change has a record, and a refused command none (%i)', (seed) => {
  const random = new SeededRandom(seed);
  const member = new FeedMember(loadLua);
  const copy = new Copy();
  const { commands, executor } = member.machine;
  member.apply(`FEED CREATE all VALUES ${valueBytesMax}`);
  for (const args of denseCalls(random)) {
    const command = commands.clientCommandOf(args);
    if (command?.flags.includes('write') !== true || !checkArity(command, args.length)) continue;
    const reply = new ReplyEncoder();
    // The command comes before the expiry of its entry, so it meets overdue keys and fields.
    executor.beginEntry((member.nowMs += random.below(3)), 1);
    executor.runFor(command, args, 0, reply, true);
    const changes = copy.follow(member).filter(({ op }) => op !== 'expired');
    const isRefused = [reply.take()].flat().join('').startsWith('-');
    expect([args, isRefused ? changes : []]).toEqual([args, []]);
    expect([args, copy.keys]).toEqual([args, contentOf(member)]);
    if (random.chance(0.5)) member.apply();
    copy.follow(member);
  }
});
