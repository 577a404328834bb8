import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  foundFromSnapshot,
  foundingSnapshot,
  MemoryNetwork,
  MemorySnapshotStore,
  RaftNode,
} from '@kiwi/raft-core';
import type { Entry } from '@kiwi/raft-core';
import { ageBoundaries } from '@kiwi/simulation';
import { logEngines } from './testing/log-engines.ts';

/** Remembers the indexes of the applied commands. */
class Indexes {
  all: number[] = [];
  apply(entries: readonly Entry[]): void {
    this.all.push(...entries.map(({ index }) => index));
  }
  snapshot(): Iterable<Uint8Array> {
    return [Buffer.from(JSON.stringify(this.all))];
  }
  async restore(pieces: AsyncIterable<Uint8Array>): Promise<void> {
    let text = '';
    for await (const piece of pieces) text += Buffer.from(piece).toString();
    this.all = JSON.parse(text) as number[];
  }
}

let parent: string;
const running: RaftNode[] = [];
const stopAll = () => Promise.all(running.splice(0).map((node) => node.stop()));

beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'kiwi-aged-log-'));
});
afterEach(async () => {
  await stopAll();
  await rm(parent, { recursive: true });
});

describe.each(logEngines)('An aged log %s', (_, create) => {
  it.each([...ageBoundaries, 1.6e13])(
    'passes index and term %d, and serves a restart and a new member from disk',
    async (boundary) => {
      const network = new MemoryNetwork();
      const logOf = (id: string) => create({ directory: join(parent, id), cacheBytesMax: 0 });
      const founding = foundingSnapshot(boundary - 4, boundary - 2, [{ id: 'a', address: 'a' }]);
      const founded = new MemorySnapshotStore(new Indexes());
      await founded.save(founding);
      await foundFromSnapshot(logOf('a'), founding);
      const start = async (id: string, before?: MemorySnapshotStore) => {
        const stateMachine = new Indexes();
        const snapshots = { store: new MemorySnapshotStore(stateMachine, before) };
        const parts = { storage: logOf(id), transport: network.transport(id) };
        const node = new RaftNode({ id, members: [], stateMachine, snapshots, ...parts });
        running.push(node);
        await node.start();
        return { node, stateMachine };
      };

      const first = await start('a', founded);
      await first.node.waitForLeader();
      for (let i = 0; i < 6; i++) await first.node.propose(Uint8Array.of(i));
      const written = [-2, -1, 0, 1, 2, 3].map((distance) => boundary + distance);
      expect(first.stateMachine.all).toEqual(written);
      await stopAll();

      const a = await start('a', founded);
      const b = await start('b');
      await a.node.waitForLeader();
      await a.node.readIndex();
      await a.node.changeMembership({ addLearners: [{ id: 'b', address: 'b' }] });
      await b.node.waitForLeader();
      await b.node.readIndex();
      expect([a.stateMachine.all, b.stateMachine.all]).toEqual([written, written]);
      expect(b.node.term).toBe(boundary);
    },
  );
});
