import { AdminClient } from '../node/admin-client.ts';
import { findLeader } from '../node/member-targets.ts';
import type { Target } from '../node/target.ts';
import { print } from '../output.ts';
import type { Output } from '../output.ts';
import { findShards, findVoter } from '../shards/shard-layout.ts';

/** The first backup copies all data. */
const backupTimeoutMs = 24 * 3_600_000;

/** Completes the backup of the cluster. The leader of each shard makes it. */
export async function makeBackup(target: Target, isJson: boolean, output: Output): Promise<void> {
  const sharded = await findShards(target);
  const made = await Promise.all(
    sharded?.layout.shards.map(({ shard }) => findVoter(sharded, shard).then(complete)) ?? [
      complete(target),
    ],
  );
  const lines = made.map(
    (one) => `The backup in ${one.target} contains everything up to log entry ${one.index}.`,
  );
  print(output, isJson, sharded === null ? made[0] : { shards: made }, () => lines.join('\n'));
}

async function complete(member: Target): Promise<{ target: string; index: number }> {
  return new AdminClient(await findLeader(member), backupTimeoutMs).post('/cluster/backup', {});
}
