import { describe, expect, it } from '@jest/globals';
import { MemoryRuns, onDisk } from '@kiwi/keyspace/testing';
import { loadLua } from '@kiwi/scripting/node';
import { batchOf, FaultyMember, framesOf } from '../testing/faulty-member.ts';

/** A member whose key `cold` is only on a disk that fails. */
async function memberWithBadDisk(): Promise<FaultyMember> {
  const member = new FaultyMember(loadLua);
  const { keyspace, machine } = member;
  keyspace.diskSettings = onDisk(0);
  machine.apply([batchOf(1, framesOf(['SET', 'cold', '1']))]);
  const runs = new MemoryRuns();
  await runs.save(keyspace);
  runs.loadInto(keyspace);
  runs.pages.fails = () => true;
  return member;
}

describe('A logged command whose key cannot be read', () => {
  it.each([
    [['INCR', 'cold']],
    [['PFMERGE', 'sum', 'cold']],
    [['JSON.SET', 'cold', '$', '1']],
    [['EVAL', "redis.pcall('INCR', KEYS[1]) return 1", '1', 'cold']],
    [['EVAL', "pcall(redis.call, 'GET', KEYS[1]) return redis.call('SET', 'a', 1)", '1', 'cold']],
  ])('stops the member, and blames its disk: %j', async (command) => {
    const { machine, answeredFaults } = await memberWithBadDisk();
    expect(() => machine.apply([batchOf(2, framesOf(command))])).toThrow(
      /Reading the page .* The fault is in the disk of this node, not in the command/,
    );
    expect(machine.isPaused).toBe(true);
    expect(answeredFaults).toEqual([]);
  });
});
