import { deepStrictEqual, doesNotMatch } from 'node:assert';
import { readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { realDisk } from '@kiwi/data-directory';
import { realClock } from '@kiwi/kernel';
import { ageDirectory, agesAfterTenYears } from '@kiwi/machine-simulation/age';
import { runKiwi, runProgram, serverProgram, withClient } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';
import { operate } from '../shards/machines.ts';
import { archiveSuffix, inTemporaryFolder, pack, succeeds, unpack } from './archives.ts';
import { clockForChecking, clockForRecording } from './record-clock.ts';
import type { Variables } from './record-clock.ts';
import {
  ballastFor,
  beginToShrink,
  expectMovedSince,
  grow,
  shardsInTheEnd,
  untilHalfway,
  untilMoved,
} from './sample-changes.ts';
import { afterCheckpoint, beforeCheckpoint, questionsFor } from './sample-content.ts';
import { saveWithReservation, writeDuringBacklog } from './sample-expiry.ts';
import { isBackup, isResharded, kindNamed, storedCluster } from './stored-cluster.ts';
import type { Kind } from './stored-cluster.ts';
import { answersOf, readState, writeState } from './stored-state.ts';
import type { Command } from './stored-state.ts';

const stateOf = (record: string, kind: Kind) => join(record, `${kind}.jsonl`);

export function kindsIn(record: string): Kind[] {
  return readdirSync(record)
    .filter((file) => archiveSuffix.test(file))
    .map((file) => kindNamed(file.replace(archiveSuffix, '')));
}

/** Fills nodes of this build, and keeps their answers and the files that `kill -9` leaves. */
export function recordData(record: string, kind: Kind): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    const kept = join(folder, kind);
    await mkdir(kept, { mode: 0o700 });
    const env = { ...clockForRecording(), ...(await keyFor(kind, folder)) };
    const cluster = await (isBackup(kind)
      ? storedCluster(kind, join(folder, 'source'), env, [`--backup-target=${kept}`])
      : storedCluster(kind, kept, env));
    const node = cluster.node(0);
    const backUp = () => succeeds(runKiwi('backup', `--address=127.0.0.1:${node.port}`));
    const archive = async () => {
      await cluster.kill();
      await pack(join(record, kind), folder, kind);
    };
    try {
      if (isResharded(kind)) await foundWithoutShards(kept, env);
      if (kind === 'aged') await foundAndAge(cluster);
      await cluster.launch();
      await (isResharded(kind) ? grow(node) : write(node, contentFor(kind)));
      await (kind === 'three' ? saveWithReservation(cluster, save) : save(cluster.nodes));
      if (isBackup(kind)) await backUp();
      await write(node, afterCheckpoint);
      if (kind === 'leveldb') await writeDuringBacklog(node);
      if (isBackup(kind)) await backUp();
      if (kind === 'resharding') await write(node, await ballastFor(node));
      if (isResharded(kind)) await beginToShrink(node);
      if (kind === 'resharding') {
        await untilHalfway(node);
        await archive();
        // The answers are those at the end of the change.
        const restartMs = performance.now();
        await cluster.launch();
        await expectMovedSince(node, restartMs);
      }
      if (isResharded(kind)) await untilMoved(node);
      const shards = isResharded(kind) ? shardsInTheEnd : node.ports.length;
      const questions = questionsFor({ shards, isRestored: isBackup(kind) });
      writeState(stateOf(record, kind), await answersOf(node, questions));
      if (kind !== 'resharding') await archive();
    } finally {
      await cluster.kill();
    }
  });
}

async function foundWithoutShards(directory: string, env: Variables): Promise<void> {
  const cluster = await storedCluster('one', directory, env);
  try {
    await cluster.launch();
    await write(cluster.node(0), beforeCheckpoint);
  } finally {
    await cluster.kill();
  }
}

async function foundAndAge(cluster: KiwiCluster): Promise<void> {
  await cluster.launch();
  await save(cluster.nodes);
  await cluster.kill();
  await ageDirectory({ disk: realDisk, clock: realClock }, cluster.directory, agesAfterTenYears);
}

/** Writes the key of an encrypted backup into the folder, and returns its variable. */
export async function keyFor(kind: Kind, folder: string): Promise<Variables> {
  if (kind !== 'encrypted-backup') return {};
  const file = join(folder, 'backup.keys');
  await writeFile(file, '0123456789abcdef'.repeat(4), { mode: 0o600 });
  return { KIWI_BACKUP_KEY_FILE: file };
}

/** Encrypted files cannot be compressed, so their record does without the longest commands. */
function contentFor(kind: Kind): readonly Command[] {
  if (kind !== 'encrypted-backup') return beforeCheckpoint;
  return beforeCheckpoint.filter((command) => command.join().length < 100_000);
}

/** The later starts read what this build has written: first its log, then its checkpoint. */
const starts = ['as recorded', 'after writes', 'after a checkpoint'] as const;

/**
 * Opens recorded data with this build. Rejects unless every node gives the recorded answers.
 *
 * @param startCount how many of the three starts to try
 * @param shards the number of shards that the data get after the first start
 */
export function checkData(
  record: string,
  kind: Kind,
  startCount = 3,
  shards?: number,
): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    let expected = readState(stateOf(record, kind));
    const clock = clockForChecking(expected);
    await unpack(join(record, kind), folder);
    const directory = join(folder, isBackup(kind) ? 'restored' : kind);
    if (isBackup(kind)) {
      const args = [serverProgram, 'restore', join(folder, kind), `--data-dir=${directory}`];
      const env = { ...clock, ...(await keyFor(kind, folder)) };
      const verify = [serverProgram, 'verify', join(folder, kind)];
      const runs = [verify, args].map((one) => runProgram(process.execPath, one, { env }));
      await Promise.all(runs.map(succeeds));
    }
    const flags = shards === undefined ? [] : [`--shards=${shards}`];
    const cluster = await storedCluster(kind, directory, clock, flags);
    try {
      for (const [i, start] of starts.slice(0, startCount).entries()) {
        await cluster.launch();
        if (isResharded(kind)) await untilMoved(cluster.node(0));
        for (const node of cluster.nodes) {
          const state = await answersOf(node, expected);
          const where = { start, port: node.port };
          deepStrictEqual({ ...where, state }, { ...where, state: expected });
        }
        await expectSameMembers(cluster, kind);
        if (i === startCount - 1) break;
        if (shards !== undefined) {
          // The records of the kind `shards` have no feed, and cannot pin a database with keys.
          if (kind !== 'shards') await operate(cluster.node(0), 'pin', '5');
          await operate(cluster.node(0), 'reshard', String(shards), '--force');
          // A digest covers the keys of one shard.
          expected = expected.filter(({ ask }) => ask[1] !== 'DIGEST');
        }
        await write(cluster.node(0), [
          ['SET', 'new', 'value'],
          ['DEL', 'new'],
        ]);
        if (start === 'after writes') await save(cluster.nodes);
        await cluster.kill();
      }
    } finally {
      await cluster.kill();
    }
  });
}

/** A member whose directory id were misread would be rebuilt, and then give the right answers. */
async function expectSameMembers({ nodes }: KiwiCluster, kind: Kind): Promise<void> {
  for (const { output } of nodes) doesNotMatch(output, /member_rebuilding/);
  if (kind !== 'standby') return;
  const statuses = await Promise.all(nodes.map((node) => node.status()));
  deepStrictEqual(
    statuses.map(({ role }) => role),
    ['leader', 'learner'],
  );
}

async function write(node: { readonly port: number }, commands: readonly Command[]): Promise<void> {
  const replies = await withClient(node, (client) => client.pipeline(commands));
  for (const [i, reply] of replies.entries()) {
    if (reply.type !== 'error') continue;
    throw new Error(`${commands[i]?.join(' ').slice(0, 100)} failed: ${reply.line}`);
  }
}

async function save(nodes: readonly KiwiProcess[]): Promise<void> {
  for (const port of nodes.flatMap(({ ports }) => ports)) await write({ port }, [['SAVE']]);
}
