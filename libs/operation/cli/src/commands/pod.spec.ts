import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { parseTarget } from '../node/target.ts';
import { planPod } from './pod.ts';

/** The leader of three founders, which has removed member 4. */
const founder = createServer((_, response) => {
  const members = [1, 2, 3].map((id) => ({ node_id: id, address: `kiwi-${id - 1}.members:7379` }));
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ node_id: 1, leader_id: 1, members, removed_ids: [4] }));
});
let volume = '';
beforeAll(() => once(founder.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => void founder.close());
beforeEach(() => void (volume = mkdtempSync(join(tmpdir(), 'kiwi-pod-'))));
afterEach(() => rmSync(volume, { recursive: true }));

function store(id: number, clusterId: string): void {
  mkdirSync(join(volume, `node-${id}`));
  writeFileSync(join(volume, `node-${id}`, 'cluster-id'), `${clusterId}\n`);
}

function plan(ordinal: number, clusterId: string) {
  const target = parseTarget(`127.0.0.1:${(founder.address() as AddressInfo).port}`);
  const peers = { founders: [target, target], main: [], clusterIdAt: async () => clusterId };
  return planPod(peers, { ordinal, restores: false }, volume, { write: () => true });
}

it('deletes the data of a member that its own cluster has removed', async () => {
  store(4, 'ours');
  expect((await plan(3, 'ours'))[1]).toBe('join');
  expect(readdirSync(volume)).toEqual([]);
});

it('keeps them if the founders belong to another cluster, or do not name theirs', async () => {
  store(4, 'ours');
  await expect(plan(3, 'theirs')).rejects.toThrow('the other pods belong to theirs');
  await expect(plan(3, '')).rejects.toThrow('do not name theirs');
  expect(readdirSync(volume)).toEqual(['node-4']);
});

it('refuses the volume of another founder', async () => {
  store(2, 'ours');
  await expect(plan(0, 'ours')).rejects.toThrow('member 2, which belong to pod 1');
  expect(await plan(1, 'ours')).toEqual([2, 'start']);
});
