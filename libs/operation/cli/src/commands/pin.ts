import { parsePinned } from '@kiwi/sharding';
import { CliError } from '../cli-error.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import type { Print } from '../output.ts';

/** The server may wait for each shard in turn. */
const changeTimeoutMs = 40_000;

interface Pinned {
  readonly pinned_databases: readonly number[];
}

/** Pins or unpins a database. Without one, it only shows the list. */
export async function changePinned(
  target: Target,
  change: 'pin' | 'unpin',
  text: string | undefined,
  print: Print,
): Promise<void> {
  const client = new AdminClient(target, changeTimeoutMs);
  const answer = await (text === undefined
    ? client.get<Pinned>('/cluster/pinned')
    : client.post<Pinned>(`/cluster/${change}`, { database: databaseOf(text) }));
  const list = answer.pinned_databases.join(', ');
  print(answer, () => (list === '' ? 'No database is pinned.' : `Pinned databases: ${list}`));
}

function databaseOf(text: string): number {
  if (parsePinned([text]) !== null) return Number(text);
  throw new CliError(`"${text}" is not the number of a database. Use one from 0 to 15.`);
}
