import { execFile } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgedTarget } from '@kiwi/backup/testing';
import type { MockStore } from '@kiwi/backup/testing';
import { encodeClockEntry } from '@kiwi/state-machine';
import { kiwiCommand } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { freePort } from '../common/ports.ts';
import { Server } from '../common/server.ts';
import { copyEmptyCheckpoint } from './empty-checkpoint.ts';

export const credentials = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };

/** Runs the command line, and resolves with its output. */
export async function kiwi(...words: string[]) {
  const { program, args, env } = kiwiCommand(words, { variables: credentials });
  return (await promisify(execFile)(program, args, { env })).stdout;
}

/**
 * Creates the data of a node whose log has reached the end of a history. A restore keeps the index,
 * so this restores the end of that history onto an empty checkpoint.
 */
export async function agedNode(store: MockStore, place: string, hours: number) {
  const directory = join(place, 'aged');
  const dataOf = (_: number, timeMs: number) => encodeClockEntry(timeMs);
  store.history = new AgedTarget({ clusterId: 'old', hours, endMs: Date.now(), dataOf });
  const names = await store.history.list('checkpoints');
  await store.history.remove(`checkpoints/${names.at(-1)}`);
  const name = at(names, -2);
  const index = Number.parseInt(name, 10);
  const files = await copyEmptyCheckpoint(index, join(place, 'checkpoint'), store.history);
  const record = { format: 1, clusterId: 'old', files };
  await store.history.write(`checkpoints/${name}`, Buffer.from(JSON.stringify(record)));
  const target = 's3://bucket';
  const endpoint = store.endpoint;
  await kiwi('restore', target, `--endpoint=${endpoint}`, `--data-dir=${directory}`);
  // A backup tells the id of the new cluster.
  store.history = new AgedTarget({ clusterId: '', hours: 0, endMs: 0 });
  cpSync(directory, join(place, 'probe', 'data'), { recursive: true });
  const port = await freePort();
  const flags = [`--backup-target=${target}`, `--backup-endpoint=${endpoint}`];
  const probe = Server.kiwi(port, join(place, 'probe'), flags, { variables: credentials });
  await probe.start().finally(() => probe.stop());
  const { clusterId }: { clusterId: string } = JSON.parse(
    String(await store.history.read('kiwi-backup.json')),
  );
  return { directory, clusterId };
}
