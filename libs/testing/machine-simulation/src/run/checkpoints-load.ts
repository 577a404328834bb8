import { join } from 'node:path';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { CurrentCheckpoint, FileSystem } from '@kiwi/checkpoint-storage';
import { dataFiles, folderPrefixes, memberDirectory } from '@kiwi/data-directory';
import { KiwiError, release } from '@kiwi/kernel';
import { isRunsHeader, Keyspace, readKeys } from '@kiwi/keyspace';
import { stateMachineOf } from '@kiwi/state-machine/testing';
import type { LogRecord } from '../machines/surroundings.ts';
import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';

/** A node has written a checkpoint, or has taken that of a peer. */
const commits = new Set(['checkpoint_committed', 'checkpoint_installed']);

/**
 * Loads each checkpoint that a node commits, as its next start would. The load needs only promises,
 * so it ends before the next event and leaves the run as it is.
 */
export function checkCheckpointsLoad(
  { scheduler, reached }: Pick<Stage, 'scheduler' | 'reached'>,
  { event, process }: LogRecord,
  onLoaded: (checkpoint: CurrentCheckpoint) => void,
): void {
  if (!commits.has(event)) return;
  const { disk, configuration, hasSupervisor } = process.machine;
  load(disk.view, configuration.dataDirectory, hasSupervisor ? process.shard : null).then(
    (checkpoint) => {
      reached('a checkpoint loads');
      onLoaded(checkpoint);
    },
    (error: unknown) => {
      const isDamage = error instanceof KiwiError && error.code === 'KIWI_CHECKPOINT_CORRUPT';
      if (isDamage && disk.hasFlippedBits) return;
      scheduler.abort(new Violation('checkpoints load', `${process.name}: ${String(error)}`));
    },
  );
}

async function directoryOf(view: FileSystem, data: string, shard: number | null): Promise<string> {
  if (shard === null) return join(data, dataFiles.checkpoint);
  const names = await view.list(join(data, `${folderPrefixes.shard}${shard}`));
  // A removed member may commit while the folder of its successor is still without a checkpoint.
  const members = names.map((name) => Number(name.slice(folderPrefixes.member.length)) || 0);
  for (const member of members.sort((a, b) => b - a)) {
    const directory = join(memberDirectory(data, shard, member), dataFiles.checkpoint);
    const files = await view.list(directory).catch(() => []);
    // The manifest with the number 0 only marks a new folder.
    if (files.some((name) => /^manifest-0*[1-9]\d*$/.test(name))) return directory;
  }
  throw new Error(`no member of shard ${shard} has a checkpoint`);
}

async function load(fileSystem: FileSystem, data: string, shard: number | null) {
  const directory = await directoryOf(fileSystem, data, shard);
  const clock = { atEndOfTurn: (task: () => void) => void Promise.resolve().then(task) };
  const limits = { readBytes: 64 * 1024 };
  const files = await CheckpointStorage.open({ directory, release, fileSystem, clock, limits });
  const keyspace = new Keyspace();
  const stateMachine = stateMachineOf(keyspace);
  const store = new CheckpointStore({
    files,
    release,
    keyspace,
    stateMachine,
    now: () => 0,
    wallClock: () => 0,
    nextTurn: () => Promise.resolve(),
    onReplaced: () => undefined,
  });
  const { current } = files;
  if (current === null) throw new Error(`${directory} has no checkpoint`);
  await store.open();
  // A start reads no page of a run, so a missing one would show only much later.
  if (isRunsHeader(current.header)) {
    const batches = readKeys(current.header, files.openPages());
    while ((await batches.next()).done !== true);
  }
  await store.close();
  return current;
}
