import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { table } from '../output.ts';
import type { Print } from '../output.ts';

/** The server waits for silent nodes, and then for each shard. */
const timeoutMs = 40_000;

/** The answer of `GET /cluster/upgrade`. */
interface Upgrade {
  readonly release: string;
  readonly previous_release: string;
  readonly is_finalized: boolean;
  readonly can_roll_back: boolean | null;
  readonly held_features: readonly string[];
  readonly nodes: readonly {
    readonly id: number;
    readonly release: string | null;
    readonly finalize_upgrades: string | null;
  }[];
}

export async function upgrade(target: Target, finalize: boolean, print: Print): Promise<void> {
  const client = new AdminClient(target, timeoutMs);
  const state = await (finalize
    ? client.post<Upgrade>('/cluster/upgrade/finalize', {})
    : client.get<Upgrade>('/cluster/upgrade'));
  const rows = state.nodes.map((one) => [
    String(one.id),
    one.release ?? 'no answer',
    one.finalize_upgrades ?? '-',
  ]);
  print(state, () => `${table([['ID', 'RELEASE', 'FINALIZE'], ...rows])}\n\n${summaryOf(state)}`);
}

function summaryOf(state: Upgrade): string {
  const { release, previous_release: previous, can_roll_back: canRollBack } = state;
  if (state.is_finalized) return `Kiwi ${release} is finalized, and cannot be rolled back.`;
  const held = `Kiwi ${release} is not finalized. Held features: ${state.held_features.join(', ')}.`;
  if (canRollBack === null)
    return `${held}\nA quorum does not answer, so a rollback may be impossible.`;
  if (!canRollBack) return `${held}\nSome shards are, so run "kiwi upgrade --finalize" again.`;
  const isManual = state.nodes.every((one) => one.finalize_upgrades !== 'auto');
  const end = isManual
    ? 'you run "kiwi upgrade --finalize"'
    : `the members of any shard all run ${release} with "auto"`;
  return `${held}\nYou can roll back to ${previous} until ${end}.`;
}
