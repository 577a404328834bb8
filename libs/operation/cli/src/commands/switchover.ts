import { setTimeout as pause } from 'node:timers/promises';
import { CliError, RefusalError } from '../cli-error.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import type { Output, Print } from '../output.ts';
import { findShards } from '../shards/shard-layout.ts';
import { nodeIdOf } from './change-members.ts';

const requestTimeoutMs = 30_000;
/** A standby that needs longer than this to catch up deserves a look first. */
const patienceMs = 30_000;
const retryMs = 200;
/** The cluster is not ready yet, or has begun and not ended. */
const temporaryStatuses = [503, 504];

/** Makes the members of a list the voters, and all others standbys. */
export async function switchOver(
  target: Target,
  list: readonly string[],
  isDryRun: boolean,
  print: Print,
  stderr: Output,
): Promise<void> {
  const voters = list.flatMap((one) => one.split(/[\s,]+/).filter(Boolean)).map(nodeIdOf);
  const client = new AdminClient(target, requestTimeoutMs);
  const { name, ids } = await membersOf(target, client);
  const deadline = performance.now() + (isDryRun ? 0 : patienceMs);
  for (let doubt: string | null = null, last = ''; ; await pause(retryMs)) {
    try {
      await client.post('/cluster/switchover', { voters, dry_run: isDryRun });
      break;
    } catch (error) {
      const status = error instanceof RefusalError ? error.status : 504;
      const { message } = error as Error;
      if (status === 504 && !isDryRun) doubt = 'It may still complete. Run the command again.';
      if (!temporaryStatuses.includes(status) || performance.now() > deadline)
        throw doubt === null ? error : new CliError(`${message}\n${doubt}`);
      if (message !== last) stderr.write(`Waiting: ${(last = message)}\n`);
    }
  }
  const standbys = ids.filter((id) => !voters.includes(id));
  print({ voters, standbys, dry_run: isDryRun }, () =>
    [
      isDryRun ? 'The switchover is possible. Nothing has changed.' : 'The switchover is complete.',
      `${name} that vote${isDryRun ? ' afterward' : ''}: ${voters.join(', ')}`,
      `Standbys: ${standbys.join(', ') || 'none'}`,
    ].join('\n'),
  );
}

async function membersOf(target: Target, client: AdminClient) {
  const layout = (await findShards(target))?.layout;
  if (layout !== undefined) return { name: 'Machines', ids: layout.machines.map(({ id }) => id) };
  return { name: 'Members', ids: (await client.status()).members.map(({ node_id }) => node_id) };
}
