import { describe, expect, it } from '@jest/globals';
import { TimeoutPolicy } from './timeout-policy.ts';
import type { TimeoutPolicyHost } from './timeout-policy.ts';

/** A node with a leader and a batch in flight. */
function node() {
  const state = { nowMs: 0, sequence: 0 };
  const consensus = { leader: '1' as string | null, busySignals: 0 };
  const writes = { idle: false };
  const stateMachine = { isPaused: false, origins: { lastSequence: () => state.sequence } };
  const timeoutPolicy = new TimeoutPolicy({
    run: { node: 2, incarnation: 1 },
    clock: { now: () => state.nowMs },
    consensus,
    writes,
    stateMachine,
  } as unknown as TimeoutPolicyHost);
  const stall = (ms: number): void => {
    state.nowMs += ms;
    timeoutPolicy.refresh();
  };
  const run = (ms: number): void => {
    for (let i = 0; i < ms / 100; i++) stall(100);
  };
  timeoutPolicy.refresh();
  return { timeoutPolicy, state, consensus, writes, stateMachine, stall, run };
}

describe('the time limit of an operation', () => {
  it('does not count a stall of its own node', () => {
    const { timeoutPolicy, run, stall } = node();
    run(500);
    stall(20_100);
    run(300);
    expect(timeoutPolicy.expiredArrivalMs(1_000)).toBe(-100);
    run(100);
    expect(timeoutPolicy.expiredArrivalMs(1_000)).toBe(0);
  });

  it('does not count the time in which the leader is busy', () => {
    const { timeoutPolicy, consensus, run } = node();
    for (let i = 0; i < 100; i++) {
      consensus.busySignals++;
      run(200);
    }
    expect(timeoutPolicy.expiredArrivalMs(1_000)).toBe(-1_000);
    expect(timeoutPolicy.areWritesStuck).toBe(false);
    run(1_300);
    expect(timeoutPolicy.ago(1_000)).toBe(20_300);
  });

  it('is reached even if the node stalls again and again', () => {
    const { timeoutPolicy, stall } = node();
    for (let i = 0; i < 7; i++) stall(10_000);
    expect(timeoutPolicy.expiredArrivalMs(10_000)).toBe(0);
  });

  it('counts from the last batch that was applied', () => {
    const { timeoutPolicy, state, run } = node();
    run(900);
    state.sequence++;
    run(1_000);
    expect(timeoutPolicy.expiredArrivalMs(1_000)).toBe(-Infinity);
    run(100);
    expect(timeoutPolicy.expiredArrivalMs(1_000)).toBe(1_000);
  });
});

describe('writes', () => {
  it('are stuck after three seconds without progress, until a batch is applied', () => {
    const { timeoutPolicy, state, run } = node();
    run(2_900);
    expect(timeoutPolicy.areWritesStuck).toBe(false);
    run(100);
    expect(timeoutPolicy.areWritesStuck).toBe(true);
    state.sequence++;
    run(100);
    expect(timeoutPolicy.areWritesStuck).toBe(false);
  });

  it.each<readonly [string, (one: ReturnType<typeof node>) => void]>([
    ['there are none', ({ writes }) => (writes.idle = true)],
    ['there is no leader', ({ consensus }) => (consensus.leader = null)],
    ['a long script runs', ({ stateMachine }) => (stateMachine.isPaused = true)],
  ])('are not stuck when %s', (_, change) => {
    const one = node();
    change(one);
    one.run(10_000);
    expect(one.timeoutPolicy.areWritesStuck).toBe(false);
  });
});
