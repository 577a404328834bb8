import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Backup, BackupReader, openTarget } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { snapshotOf } from '@kiwi/keyspace/testing';
import { MemoryLogStorage, MemoryNetwork, RaftNode, systemClock } from '@kiwi/raft-core';
import type { LoggedCommand } from '@kiwi/redis-oracle';
import { batchEntry, randomCommands, stateMachineOf } from '@kiwi/state-machine/testing';
import { NodeSource } from './backup/node-backup.ts';
import { locate } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';
import { RestoredState } from './restored-state.ts';

const release = '1.0.0';
const beginMs = 1_800_000_000_000;
const batchCount = 50;
const access = { endpoint: '', region: '', accessKey: '', secretKey: '' };

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-restore-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** A batch that contains a command that no other has. */
interface MarkedBatch {
  readonly before: readonly LoggedCommand[];
  readonly marker: LoggedCommand;
  readonly after: readonly LoggedCommand[];
  readonly timeMs: number;
}

function randomBatch(random: SeededRandom, number: number): MarkedBatch {
  const commands = randomCommands(random, 1);
  const at = random.below(commands.length + 1);
  const marker = { db: 0, args: ['SET', `marker:${number}`, 'x'] };
  const timeMs = beginMs + number * 500;
  return { before: commands.slice(0, at), marker, after: commands.slice(at), timeMs };
}

function entryOf(commands: readonly LoggedCommand[], number: number, timeMs: number): Buffer {
  return batchEntry(commands, { node: 1, incarnation: 1, sequence: number }, timeMs, number);
}

const wholeEntry = ({ before, marker, after, timeMs }: MarkedBatch, i: number): Buffer =>
  entryOf([...before, marker, ...after], i + 1, timeMs);

/** A single node with checkpoints on the disk. */
async function startNode() {
  const keyspace = new Keyspace();
  const stateMachine = stateMachineOf(keyspace);
  stateMachine.cluster.name('one');
  const checkpoints = await CheckpointStorage.open({ directory: join(folder, 'node'), release });
  const log = new MemoryLogStorage();
  const raft = new RaftNode({
    id: '1',
    members: [{ id: '1', address: '', role: 'voter' }],
    stateMachine,
    storage: log,
    transport: new MemoryNetwork().transport('1'),
    snapshots: {
      trailingBytes: 1000,
      store: new CheckpointStore({
        files: checkpoints,
        release,
        keyspace,
        stateMachine,
        now: () => systemClock.now(),
        wallClock: Date.now,
        nextTurn: () => new Promise((resolve) => setImmediate(resolve)),
        onReplaced: () => undefined,
      }),
    },
  });
  await raft.start();
  const { cluster } = stateMachine;
  return { raft, source: new NodeSource({ raft, log, checkpoints, cluster }) };
}

/** The state after these entries, without any backup. */
function stateAfter(entries: readonly Buffer[]): string {
  const keyspace = new Keyspace();
  const stateMachine = stateMachineOf(keyspace);
  stateMachine.apply(entries.map((data, i) => ({ index: i + 1, term: 1, kind: 'command', data })));
  return snapshotOf(keyspace);
}

it.each([1, 2, 3])('any moment of a random history comes back (seed %i)', async (seed) => {
  const random = new SeededRandom(seed);
  const place = join(folder, 'backup');
  await mkdir(place);
  const target = openTarget(place, access, {});
  const { raft, source } = await startNode();
  const options = { source, target, intervalMs: 1000, keepDays: 0, release, wallClock: Date.now };
  const backup = new Backup(options);
  const batches = Array.from({ length: batchCount }, (_, i) => randomBatch(random, i));
  for (const [i, batch] of batches.entries()) {
    const outcome = await raft.propose(wholeEntry(batch, i));
    expect(outcome.type).toBe('committed');
    if (i === 3 || random.chance(0.1)) await backup.now();
  }
  await backup.stop();
  await raft.stop();

  const reader = await BackupReader.open(target);
  const restored = async (point: RestorePoint): Promise<string> => {
    const directory = await mkdtemp(join(folder, 'restored-'));
    const route = await locate(reader, point);
    await reader.fetchCheckpoint(route.checkpoint, directory);
    const files = await CheckpointStorage.open({ directory, release });
    const state = new RestoredState(files);
    await state.replay(reader, route);
    await files.close();
    return snapshotOf(state.keyspace);
  };
  const entries = batches.map(wholeEntry);
  expect(await restored({ type: 'end' })).toBe(stateAfter(entries));
  for (let round = 0; round < 6; round++) {
    const i = 5 + random.below(batchCount - 5);
    const { before, marker, timeMs } = batches[i] as MarkedBatch;
    const earlier = entries.slice(0, i);
    const timed = await restored({ type: 'time', timeMs: timeMs - 1 });
    expect(timed).toBe(stateAfter(earlier));
    const undone = await restored({ type: 'command', words: marker.args });
    expect(undone).toBe(stateAfter([...earlier, entryOf(before, i + 1, timeMs)]));
  }
});
