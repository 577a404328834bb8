import { beforeEach, describe, expect, it } from '@jest/globals';
import { formatStreamId } from '@kiwi/datatypes';
import { markAfter } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { blockFrame, countFrame, floorsFrame, seedFeedsFrame } from '../frames/all-frames.ts';
import { ShardMember } from '../testing/shard-member.ts';
import { outlineFeeds } from './feed-outline.ts';

let first: ShardMember;
let second: ShardMember;

const useShards = (count: number, member = first) =>
  member.log(countFrame.of({ count, after: member.slots.epoch }));
const seedOf = (epoch = second.slots.epoch) =>
  seedFeedsFrame.of({ epoch, outlines: outlineFeeds(first.keyspace) });
const leaveFloors = () => first.log(floorsFrame.of({ outlines: outlineFeeds(second.keyspace) }));
const positionOf = ({ keyspace }: ShardMember) => formatStreamId(keyspace.feeds.clock.position);
const keysIn = (reply: string) => reply.match(/(?<=key\r\n\$\d+\r\n)\w+/g) ?? [];
const namesIn = ({ keyspace }: ShardMember) => keyspace.feeds.list.map(({ key }) => key);

/** Runs a command in a millisecond of its own. */
function run(member: ShardMember, line: string): void {
  member.nowMs = Math.max(first.nowMs, second.nowMs) + 1;
  member.log(line);
}

describe('a cluster that grows', () => {
  beforeEach(() => {
    first = new ShardMember(loadLua, { index: 0, count: 1 });
    second = new ShardMember(loadLua, { index: 1, count: 1 });
    first.log('FEED CREATE f', 'XGROUP CREATE __feed__:f g 0', 'SET a 1', 'SET b 1');
  });

  it('turns a whole feed into part 0 and back, with its records and groups', () => {
    run(first, 'XREADGROUP GROUP g c COUNT 1 STREAMS __feed__:f >');
    const records = first.read('XRANGE __feed__:f - +');
    useShards(2);
    expect(first.read('XRANGE __feed__:f:0 - +')).toBe(records);
    expect(first.read('XPENDING __feed__:f:0 g')).toMatch(/^\*4\r\n:1\r\n/);
    useShards(1);
    run(first, 'SET c 1');
    expect(keysIn(first.read('XRANGE __feed__:f - +'))).toEqual(['a', 'b', 'c']);
    expect(first.keyspace.feeds.database.size).toBe(1);
  });

  it('does the same on a member that has started without shards', () => {
    const twin = new ShardMember(loadLua);
    twin.log('FEED CREATE f', 'XGROUP CREATE __feed__:f g 0', 'SET a 1', 'SET b 1');
    for (const member of [first, twin]) useShards(2, member);
    expect(twin.keyspace.feeds.stored()).toEqual(first.keyspace.feeds.stored());
  });

  it('leaves the feed of a pinned database whole', () => {
    first.machine.pinned.replaceWith([0]);
    useShards(2);
    expect(namesIn(first)).toEqual(['__feed__:f']);
  });

  it('ends the wait of a reader, so that it is routed again', () => {
    first.log(`${blockFrame.name} 1`, 'XREAD BLOCK 0 STREAMS __feed__:f $');
    useShards(2);
    expect(first.machine.waiters.size).toBe(0);
  });

  it('gives a new shard the mark, the groups, and a floor that no reader is below', () => {
    first.keyspace.feeds.clock.mark = markAfter(0, 7);
    second.nowMs += 5000;
    second.log(seedOf());
    const [whole, part] = [first, second].map(({ keyspace }) => keyspace.feeds.find('f'));
    expect([part?.key, part?.floor]).toEqual(['__feed__:f:1', whole?.floor]);
    expect(part?.stream.group('g')?.lastId).toEqual(whole?.floor);
    expect(second.keyspace.feeds.clock.mark).toBe(markAfter(0, 7));
  });

  it('replaces what an earlier attempt has left, but takes no seed that comes late', () => {
    const early = seedOf();
    second.log(early);
    first.log('FEED DROP f', 'FEED CREATE other');
    second.log(seedOf());
    useShards(2, second);
    second.log(early);
    expect(namesIn(second)).toEqual(['__feed__:other:1']);
  });

  it('writes no record for a move, and keeps the order of a key on a slower clock', () => {
    second.nowMs -= 5000;
    second.log(seedOf());
    useShards(2);
    first.nowMs += 5000;
    first.log('SET a 2');
    expect([...first.move(second, { first: 8192, last: 16383 })]).toContain('DROP');
    second.log('SET a 3');
    const records = [...first.records('f'), ...second.records('f')];
    expect(records.map(({ key, value }) => `${key}${value}`)).toEqual(['a1', 'b1', 'a2', 'a3']);
    expect(Number.parseInt(records[3]?.id ?? '')).toBe(first.nowMs);
  });

  it('writes no reset in a shard without slots, whose clock no reader has raised yet', () => {
    second.log(seedOf());
    run(second, 'FLUSHALL');
    run(first, 'FLUSHALL');
    expect(second.records('f')).toEqual([]);
    expect(first.records('f').at(-1)?.['op']).toBe('reset');
  });
});

describe('a cluster that shrinks to one shard', () => {
  let behind: string;
  let current: string;

  beforeEach(() => {
    first = new ShardMember(loadLua, { index: 0, count: 2 });
    second = new ShardMember(loadLua, { index: 1, count: 2 });
    first.log('FEED CREATE f', 'XGROUP CREATE __feed__:f:0 g 0');
    second.log('FEED CREATE f', 'XGROUP CREATE __feed__:f:1 g 0');
    run(first, 'SET b 1');
    behind = positionOf(first);
    run(second, 'SET a 1');
    current = second.records('f')[0]?.id ?? '';
  });

  it('lets a reader go on that has the records of the retired shard, and no other', () => {
    leaveFloors();
    useShards(1);
    first.machine.load(first.machine.appliedIndex, first.machine.save());
    // The clock of the first shard has not reached that of the second by itself.
    first.log('SET c 1');
    expect(keysIn(first.read(`XREAD STREAMS __feed__:f ${current}`))).toEqual(['c']);
    expect(first.read(`XREAD STREAMS __feed__:f ${behind}`)).toMatch(`-TRIMMED ${current} `);
    expect(first.read(`XRANGE __feed__:f (${behind} +`)).toMatch(`-TRIMMED ${current} `);
  });

  it.each([
    'XREAD STREAMS __feed__:f 0',
    'XREAD STREAMS __feed__:f +',
    'XRANGE __feed__:f - +',
    'XREVRANGE __feed__:f + -',
  ])('shows no record from before the gap to %s', (line) => {
    leaveFloors();
    useShards(1);
    expect(first.read(line)).toMatch(/^\*(?:0|-1)\r\n$/);
  });

  it('lets a reader wait for the next record', () => {
    leaveFloors();
    useShards(1);
    first.log(`${blockFrame.name} 1`, 'XREAD BLOCK 0 STREAMS __feed__:f $');
    expect(first.machine.waiters.list()[0]?.args.at(-1)).toBe(current);
  });

  it.each([
    ['goes on with its own records', ['NOACK'], 1],
    ['is trimmed if a record of the retired part was not acknowledged', [], 0],
  ])('a group %s', (_, options, delivered) => {
    run(second, ['XREADGROUP GROUP g c', ...options, 'STREAMS __feed__:f:1 >'].join(' '));
    leaveFloors();
    useShards(1);
    run(first, 'XREADGROUP GROUP g c STREAMS __feed__:f >');
    expect(first.keyspace.feeds.find('f')?.stream.group('g')?.pendingCount).toBe(delivered);
  });
});
