import { setImmediate } from 'node:timers/promises';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { noReport } from '@kiwi/admin-api/health';
import { MemoryProcess } from '@kiwi/rpc/testing';
import type { NodeState } from '../browser/console-data.ts';
import { clusterUpdate } from './cluster-update.ts';
import { isReport, observe } from './node-report.ts';
import { OwnRecord } from './own-record.ts';
import { Reports } from './reports.ts';

/** Three nodes with clocks of their own, connected within this process. */
class Nodes {
  nowMs = 1_000_000;
  readonly silent = new Set<number>();
  readonly clocksAheadMs = [0, 0, 0, 0];
  readonly records = [1, 2, 3].map(
    (id) =>
      new OwnRecord(
        {
          nodeId: id,
          counters: () => ({
            readSeconds: empty,
            writeSeconds: empty,
            otherSeconds: empty,
            diskSeconds: empty,
            bytesIn: 0,
            bytesOut: 0,
            keys: id,
            memoryBytes: 0,
          }),
          report: () => noReport,
          state: () => ({ uptimeMs: id, warnings: [], lagEntries: {} }) as unknown as NodeState,
        },
        () => this.timeOf(id),
      ),
  );
  readonly #reports: Reports;

  constructor() {
    const processes: MemoryProcess[] = [];
    for (const id of [1, 2, 3]) {
      new MemoryProcess({ machine: id, shard: 0 }, processes).serve(observe, (question) => {
        if (this.silent.has(id)) throw new Error('it timed out');
        return { ...this.record(id).report(question), group: { term: 1, members: [] } };
      });
    }
    this.#reports = new Reports(processes[0] as MemoryProcess, () => this.timeOf(1));
  }

  async ask(): Promise<void> {
    this.#reports.ask();
    await setImmediate();
  }

  /** The next message to the page of node 1. */
  update(seen: Map<string, number>) {
    const members = [1, 2, 3].map((id) => ({
      id,
      address: `n${id}:1`,
      roundTripMs: null,
      isLeader: id === 1,
      isSelf: id === 1,
      ...({ role: 'voter', health: 'healthy' } as const),
    }));
    return clusterUpdate({ term: 1, leaderId: 1, mode: 'cluster', members }, this.#reports, seen);
  }

  timeOf(id: number): number {
    return this.nowMs + (this.clocksAheadMs[id] ?? 0);
  }

  record(id: number): OwnRecord {
    return this.records[id - 1] as OwnRecord;
  }

  /** A second passes on all nodes. */
  second(): void {
    this.nowMs += 1_000;
    for (const record of this.records) record.measure();
  }
}

const empty = { bounds: [1], counts: [0, 0] };

describe('the updates of a cluster without shards', () => {
  let nodes: Nodes;
  beforeEach(() => {
    nodes = new Nodes();
  });

  test('the first message has the history of all nodes, the next only what is new', async () => {
    for (let i = 0; i < 4; i++) nodes.second();
    const seen = new Map<string, number>();
    await nodes.ask();
    const first = nodes.update(seen);
    expect(first).toMatchObject({ isFirst: true, leaderId: 1 });
    expect(Object.values(first.points).map(({ length }) => length)).toEqual([3, 3, 3]);
    expect(first.members.map(({ state }) => state?.uptimeMs)).toEqual([1, 2, 3]);
    nodes.second();
    await nodes.ask();
    const next = nodes.update(seen);
    expect(next.isFirst).toBe(false);
    expect(Object.values(next.points).map(({ length }) => length)).toEqual([1, 1, 1]);
  });

  test('events of other nodes appear at the time of this one', async () => {
    nodes.clocksAheadMs[2] = 90_000;
    nodes.record(2).happened('disk_failed', { error: 'ENOSPC' });
    nodes.record(2).happened('auth_failed', { client: 'c', user: 'u', attempts: 1 });
    await nodes.ask();
    const { events } = nodes.update(new Map());
    expect(events).toEqual([
      { atMs: expect.any(Number), node: 2, name: 'disk_failed', fields: { error: 'ENOSPC' } },
    ]);
    expect(Math.abs((events[0]?.atMs ?? 0) - nodes.nowMs)).toBeLessThan(10);
  });

  test('a node that stops answering has no state, and returns with what it kept', async () => {
    nodes.second();
    await nodes.ask();
    nodes.silent.add(3);
    for (let i = 0; i < 5; i++) nodes.second();
    await nodes.ask();
    const seen = new Map<string, number>();
    expect(nodes.update(seen).members.map(({ state }) => state === null)).toEqual([
      false,
      false,
      true,
    ]);
    nodes.silent.clear();
    await nodes.ask();
    expect(nodes.update(seen).points[3]).toHaveLength(5);
  });

  test('a clock that is set back does not stop the stream', async () => {
    for (let i = 0; i < 3; i++) nodes.second();
    const seen = new Map<string, number>();
    await nodes.ask();
    nodes.update(seen);
    nodes.clocksAheadMs[2] = -60_000;
    // The first answer has nothing later than the old time, and tells the new one.
    for (let i = 0; i < 2; i++) {
      nodes.second();
      nodes.second();
      await nodes.ask();
    }
    expect(nodes.update(seen).points[2]?.length).toBeGreaterThan(0);
  });
});

test.each([null, { nowMs: 1 }, { nowMs: 1, state: {}, points: [], events: [] }])(
  '%j is no report',
  (value) => {
    expect(isReport(value)).toBe(false);
  },
);
