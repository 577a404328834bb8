import { setImmediate as nextTurn } from 'node:timers/promises';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { testStateMachine } from './test-state-machine.ts';
import type { TestedStateMachine } from './tested-member.ts';

class Sum {
  state = { sum: 0, index: 0 };

  async apply(entries: readonly Entry[]): Promise<unknown[]> {
    await nextTurn();
    return entries.map(({ data, index }) => this.add(Number(String(data)), index));
  }
  add(amount: number, index: number): unknown {
    this.state.index = index;
    return (this.state.sum += amount);
  }
  snapshot(): Iterable<Uint8Array> {
    return [...this.pieces()];
  }
  *pieces(): Generator<Uint8Array> {
    yield Buffer.from(String(this.state.sum));
  }
  async restore(pieces: AsyncIterable<Uint8Array>): Promise<void> {
    this.state.sum = Number(await text(pieces));
  }
}

const test = (stateMachine: (name: string) => TestedStateMachine) =>
  testStateMachine({
    stateMachine,
    command: (_, n) => Buffer.from(String(n)),
    runs: 4,
    commands: 40,
  });

const sumWith = (changes: Partial<Sum> & ThisType<Sum>) => () => Object.assign(new Sum(), changes);

function onDisk(lag: number) {
  const disks = new Map<string, Sum['state']>();
  return (name: string) => {
    const state = disks.get(name) ?? { sum: 0, index: 0 };
    disks.set(name, state);
    return Object.assign(new Sum(), {
      state,
      readAppliedIndex: () => Math.max(0, state.index - lag),
    });
  };
}

describe('testStateMachine', () => {
  it.each([
    ['in memory', sumWith({})],
    ['with a generator as its snapshot', sumWith({ snapshot: Sum.prototype.pieces })],
    ['on disk', onDisk(0)],
  ])('passes a right state machine %s', async (_, create) => {
    const { commands, restarts, restores } = await test(create);
    expect(commands).toBeGreaterThanOrEqual(160);
    expect(Math.min(restarts, restores)).toBeGreaterThan(3);
  });

  it('passes a synchronous one without snapshots', async () => {
    expect(
      await test(() => ({ apply: (entries) => entries.map(({ index }) => index) })),
    ).toMatchObject({ restores: 0 });
  });

  it.each([
    [
      'state',
      sumWith({
        add(n) {
          this.state.sum += n >= 17 ? Math.random() : n;
        },
      }),
    ],
    ['returns', sumWith({ add: (n) => (n >= 17 ? performance.now() : n) })],
    ['failed', sumWith({ add: (n) => BigInt(1 / Number(n < 17)) })],
  ])('names the first command at which members differ: %s', async (word, create) => {
    await expect(test(create)).rejects.toMatchObject({
      commandNumber: 17,
      message: expect.stringMatching(`seed 1, command 17 .17.: .*${word}`),
    });
  });

  it.each([
    [
      'a snapshot that is read late',
      sumWith({
        snapshot() {
          return this.pieces();
        },
      }),
      'from a snapshot',
    ],
    ['a restore that forgets', sumWith({ restore: async () => undefined }), 'from a snapshot'],
    [
      'a result that depends on the batch',
      sumWith({ apply: async (all) => all.map((_, i) => i) }),
      'in one call',
    ],
    [
      'changed bytes',
      sumWith({ apply: async (all) => all.map(({ data }) => data.fill(0)) }),
      'changed the bytes',
    ],
    ['a wrong applied index', onDisk(1), 'at its start'],
  ])('finds %s', async (_, create, words) => {
    await expect(test(create)).rejects.toThrow(words);
  });

  it('is named by a SimulatedCluster that gets an asynchronous machine', () => {
    const cluster = new SimulatedCluster({ seed: 1, nodes: 1, stateMachine: sumWith({}) as never });
    cluster.settle();
    cluster.propose('n1', Uint8Array.of(1));
    expect(() => cluster.settle()).toThrow('testStateMachine');
  });
});
