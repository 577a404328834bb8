import { describe, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { execFrame, onceArguments } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import { planRestore } from './plan-restore.ts';
import { restorePointOf } from './restore-point.ts';
import { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { restoredKeys } from './testing/restored-keys.ts';

/** What was routed at this epoch of the first shard may use `c`, but not `b`. */
const frozenEpoch = 1;

function forwarded(isRetry: boolean, call: string): EncodedFrame {
  const args = onceArguments({
    ticket: { sender: 'client', sequence: 1, firstAwaited: 1, isRetry },
    serialSeen: 0,
    protocol: 2,
    calls: [call.split(' ')],
    transaction: null,
  });
  return { command: null, args, db: 0, frame: encodeCommand(args) };
}

/** The key `b` has moved from the first shard to the second. The key `c` has stayed. */
async function afterMove() {
  const cluster = await BackedUpCluster.found(2);
  const one = cluster.shard(0);
  const two = cluster.shard(1);
  one.log('SET b 1', 'SET c 1');
  one.moveKey(two, 'b');
  const before = async (words: string) => {
    await cluster.copy();
    const point = restorePointOf({ before: words });
    return (await restoredKeys(cluster.world, { point, shards: 1 })).values;
  };
  return { cluster, one, two, before };
}

describe('--before', () => {
  it.each([
    ['a command', [['SET c 2', 'DEL b', 'SET c 3']]],
    [
      'a transaction',
      [['SET c 2', execFrame.of({ watcher: null, count: 2, guard: [] }), 'DEL b', 'SET b 3']],
    ],
    ['a forwarded write and its retry', [[forwarded(false, 'DEL b')], [forwarded(true, 'DEL b')]]],
  ])('passes over %s that was turned back', async (_, entries) => {
    const { one, two, before } = await afterMove();
    two.log('SET b 2', 'DEL b');
    for (const entry of entries) one.logAt(frozenEpoch, ...entry);
    expect(await before('DEL b')).toEqual({ b: '2', c: '1' });
  });

  it('does so long after the move too, and finds the command beside it', async () => {
    const { one, before } = await afterMove();
    await one.checkpoint();
    one.logAt(frozenEpoch, 'SET c 2', 'DEL b', 'DEL c', 'DEL b');
    await expect(before('DEL b')).rejects.toThrow('The stored log has no command DEL b.');
    expect(await before('DEL')).toEqual({ b: '1', c: '2' });
  });

  it('does not run the command that it undoes', async () => {
    const { one, before } = await afterMove();
    const script = "while(true)do(redis.call)('INCR',KEYS[1])end";
    one.logAt(frozenEpoch, `EVAL ${script} 1 c`);
    expect(one.machine.isPaused).toBe(true);
    expect(await before('EVAL')).toEqual({ b: '1', c: '1' });
  });

  it('ends each shard before the flush that has run there', async () => {
    const { cluster, one, two, before } = await afterMove();
    one.log('FLUSHALL');
    cluster.nowMs += 100;
    one.logAt(frozenEpoch, 'FLUSHALL');
    two.log('FLUSHALL');
    expect(await before('FLUSHALL')).toEqual({ b: '1', c: '1' });
  });

  it('takes the positions of --dry-run, which lists only what has run', async () => {
    const { cluster, one, before } = await afterMove();
    const three = await cluster.grow();
    one.moveKey(three, 'c');
    three.logAt(0, 'FLUSHDB');
    three.log('SET c 2', 'FLUSHDB');
    await cluster.copy();
    const plans = await planRestore({ backup: '/backup', world: cluster.world });
    const positions = plans.flatMap(({ shard, deletions }) =>
      deletions.map(({ index, position }) => `${shard}/${index}:${position.commandCount}`),
    );
    expect(positions).toEqual([`2.1/${three.machine.appliedIndex}:1`]);
    expect(await before(positions.join())).toEqual({ b: '1', c: '2' });
  });
});
