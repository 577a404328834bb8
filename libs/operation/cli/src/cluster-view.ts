import { combineReports, noReport, storageStateOf } from '@kiwi/admin-api/health';
import type {
  ClusterView,
  Member,
  NodeStatus,
  ProcessReport,
  StorageState,
} from '@kiwi/admin-api/health';
import { CliError, UnreachableError } from './cli-error.ts';
import { AdminClient, memberTargets } from './node/admin-client.ts';
import type { Target } from './node/target.ts';
import { table } from './output.ts';

/** On a busy machine, the TLS handshakes and metrics of a healthy member can take seconds. */
export const memberTimeoutMs = 5_000;
/** A member from which the others hear nothing must not delay the answer for long. */
const failedMemberTimeoutMs = 300;

/**
 * Asks the node at `target` for the members, and then all of them at once.
 * @param hasShards whether some member runs with shards. The one at `target` may not do so yet.
 */
export async function viewCluster(target: Target, hasShards = false): Promise<ClusterView> {
  const asked = await new AdminClient(target, memberTimeoutMs).status();
  const reports = await Promise.all(
    asked.members.map(async (member) => {
      // The target's own address may differ from the one that the members use.
      if (member.node_id === asked.node_id) return reportOf(member, target, asked, hasShards);
      const targets = memberTargets(target, asked, member.address);
      const answers = await Promise.all(
        targets.map((one) => reportOf(member, one, asked, hasShards)),
      );
      return answers.find(({ status }) => status !== null) ?? answers[0] ?? noReport;
    }),
  );
  return combineReports(asked, (member) => reports[asked.members.indexOf(member)] ?? noReport);
}

async function reportOf(
  member: Member,
  target: Target,
  asked: NodeStatus,
  hasShards: boolean,
): Promise<ProcessReport> {
  // The look-up would probably hang here too, and a process cannot end before its look-ups.
  const hasBadName = asked.lookups?.some(({ name }) => member.address.startsWith(`${name}:`));
  if (member.health !== 'healthy' && hasBadName === true) return noReport;
  const client = new AdminClient(
    target,
    member.health === 'failed' ? failedMemberTimeoutMs : memberTimeoutMs,
  );
  const refusals: string[] = [];
  const unlessFailed = <T>(answer: Promise<T>): Promise<T | null> =>
    answer.catch((error: unknown) => {
      const isRefusal = error instanceof CliError && !(error instanceof UnreachableError);
      if (isRefusal) refusals.push(error.message);
      return null;
    });
  const [status, readiness, metrics] = await Promise.all([
    unlessFailed(client.status()),
    unlessFailed(client.readiness(hasShards)),
    unlessFailed(client.metrics()),
  ]);
  // Another node may use the address by now.
  if (status !== null && status.node_id !== member.node_id) return noReport;
  return { status, readiness, metrics, refusal: refusals[0] ?? null };
}

const mebibyte = 1024 * 1024;

/** A table of the members with data on disk. It is null if there are none. */
export function storageTable({ members }: ClusterView): string | null {
  const rows = members.flatMap((one) => {
    const storage = storageStateOf(one);
    return storage === null ? [] : [[String(one.member.node_id), ...cellsOf(storage)]];
  });
  const heading = ['ID', 'STORAGE', 'BUDGET', 'DATA', 'ON DISK', 'HIT RATE', 'READS', 'TO MERGE'];
  return rows.length === 0 ? null : table([heading, ...rows]);
}

function cellsOf(storage: StorageState): string[] {
  return [
    storage.state.replaceAll('_', ' '),
    ...[storage.budget_bytes, storage.data_bytes, storage.stored_bytes].map(sizeOf),
    storage.hit_rate === null ? '-' : `${Math.round(storage.hit_rate * 100)} %`,
    String(storage.reads),
    sizeOf(storage.merge_backlog_bytes),
  ];
}

const sizeOf = (bytes: number): string => `${Math.round(bytes / mebibyte)} MiB`;
