import { beforeEach, describe, expect, test } from '@jest/globals';
import type { NodeState } from '../browser/console-data.ts';
import { ClusterWatch } from './cluster-watch.ts';
import type { ClusterKnowledge, ConsolePeers } from './cluster-watch.ts';
import { decodeQuestion, decodeReport } from './node-report.ts';
import { OwnRecord } from './own-record.ts';

type Handler = (member: number, payload: Uint8Array) => void;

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
            ...{ readSeconds: empty, writeSeconds: empty, otherSeconds: empty, diskSeconds: empty },
            ...{ bytesIn: 0, bytesOut: 0, keys: id, memoryBytes: 0 },
          }),
          state: () => ({ uptimeMs: id, warnings: [], lagEntries: {} }) as unknown as NodeState,
        },
        () => this.timeOf(id),
      ),
  );
  readonly #questions = new Map<number, Handler>();
  readonly #reports = new Map<number, Handler>();
  readonly watches = [1, 2, 3].map(
    (id) =>
      new ClusterWatch({
        nodeId: id,
        own: this.record(id),
        peers: this.#peers(id),
        cluster: (): ClusterKnowledge => ({
          ...{ term: 1, leaderId: 1, mode: 'cluster' },
          members: [1, 2, 3].map((member) => ({
            ...{ id: member, address: `n${member}:1`, role: 'voter', roundTripMs: null },
            health: 'healthy',
            isLeader: member === 1,
            isSelf: member === id,
          })),
        }),
        wallClock: () => this.timeOf(id),
      }),
  );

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

  #peers(id: number): ConsolePeers {
    const deliver =
      (handlers: ReadonlyMap<number, Handler>) =>
      (to: number, payload: Uint8Array): void => {
        if (!this.silent.has(to) && !this.silent.has(id)) handlers.get(to)?.(id, payload);
      };
    return {
      ask: deliver(this.#questions),
      answer: deliver(this.#reports),
      onQuestion: (handler) => void this.#questions.set(id, handler),
      onReport: (handler) => void this.#reports.set(id, handler),
    };
  }
}

const empty = { bounds: [1], counts: [0, 0] };

describe('ClusterWatch', () => {
  let nodes: Nodes;
  let watch: ClusterWatch;
  beforeEach(() => {
    nodes = new Nodes();
    watch = nodes.watches[0] as ClusterWatch;
  });

  test('the first message has the history of all nodes, the next only what is new', () => {
    for (let i = 0; i < 4; i++) nodes.second();
    const seen = new Map<string, number>();
    watch.ask();
    expect(watch.hasAllReports).toBe(true);
    const first = watch.update(seen);
    expect(first).toMatchObject({ isFirst: true, leaderId: 1 });
    expect(Object.values(first.points).map(({ length }) => length)).toEqual([3, 3, 3]);
    expect(first.members.map(({ state }) => state?.uptimeMs)).toEqual([1, 2, 3]);
    nodes.second();
    watch.ask();
    const next = watch.update(seen);
    expect(next.isFirst).toBe(false);
    expect(Object.values(next.points).map(({ length }) => length)).toEqual([1, 1, 1]);
  });

  test('events of other nodes appear at the time of this one', () => {
    nodes.clocksAheadMs[2] = 90_000;
    nodes.record(2).happened('disk_failed', { error: 'ENOSPC' });
    nodes.record(2).happened('auth_failed', { client: 'c', user: 'u', attempts: 1 });
    watch.ask();
    const { events } = watch.update(new Map());
    expect(events).toEqual([
      { atMs: expect.any(Number), node: 2, name: 'disk_failed', fields: { error: 'ENOSPC' } },
    ]);
    expect(Math.abs((events[0]?.atMs ?? 0) - nodes.nowMs)).toBeLessThan(10);
  });

  test('a node that stops answering has no state, and returns with what it kept', () => {
    nodes.second();
    watch.ask();
    nodes.silent.add(3);
    for (let i = 0; i < 5; i++) nodes.second();
    watch.ask();
    const seen = new Map<string, number>();
    expect(watch.update(seen).members.map(({ state }) => state === null)).toEqual([
      false,
      false,
      true,
    ]);
    nodes.silent.clear();
    watch.ask();
    expect(watch.update(seen).points[3]).toHaveLength(5);
  });

  test('a clock that is set back does not stop the stream', () => {
    for (let i = 0; i < 3; i++) nodes.second();
    const seen = new Map<string, number>();
    watch.ask();
    watch.update(seen);
    nodes.clocksAheadMs[2] = -60_000;
    // The first answer has nothing later than the old time, and tells the new one.
    for (let i = 0; i < 2; i++) {
      nodes.second();
      nodes.second();
      watch.ask();
    }
    expect(watch.update(seen).points[2]?.length).toBeGreaterThan(0);
  });
});

test.each(['', '{', 'null', '{"nowMs":1}', '{"nowMs":1,"state":{},"points":[],"events":[]}'])(
  'a message %j is neither a question nor a report',
  (text) => {
    expect([decodeQuestion(Buffer.from(text)), decodeReport(Buffer.from(text))]).toEqual([
      null,
      null,
    ]);
  },
);
