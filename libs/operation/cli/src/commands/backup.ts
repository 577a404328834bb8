import { AdminClient, findLeader } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import type { Print } from '../output.ts';
import { findShards, findVoter } from '../shards/shard-layout.ts';

/** The first backup copies all data. */
const backupTimeoutMs = 24 * 3_600_000;

interface MadeBackup {
  readonly target: string;
  readonly index: number;
  readonly lostFiles?: number;
  readonly keys?: readonly { readonly id: string; readonly position: number }[];
}

/** Completes the backup of the cluster. The leader of each shard makes it. */
export async function makeBackup(target: Target, print: Print): Promise<void> {
  const sharded = await findShards(target);
  const made = await Promise.all(
    sharded?.layout.shards.map(({ shard }) => findVoter(sharded, shard).then(complete)) ?? [
      complete(target),
    ],
  );
  const lines = made.flatMap(linesOf);
  print(sharded === null ? made[0] : { shards: made }, () => lines.join('\n'));
}

function linesOf({ target, index, lostFiles = 0, keys }: MadeBackup): string[] {
  const named = keys?.map(
    ({ id, position }) => `${id} (${position ? `key ${position}` : 'missing'})`,
  );
  const needs = named === undefined ? '' : ` Its files need these keys: ${named.join(', ')}.`;
  const done = `The backup in ${target} contains everything up to log entry ${index}.${needs}`;
  const warning =
    `Warning: something else has removed or archived ${lostFiles} of its files, or has exchanged ` +
    'the target, so some earlier moments cannot be restored. See docs/operating/backup.md.';
  return lostFiles === 0 ? [done] : [done, warning];
}

async function complete(member: Target): Promise<MadeBackup> {
  return new AdminClient(await findLeader(member), backupTimeoutMs).post('/cluster/backup', {});
}
