import { resolve } from 'node:path';
import { parseMember, parseQuantity } from '@kiwi/cluster-config';
import type { MemberAddress } from '@kiwi/cluster-config';
import { counted } from '@kiwi/kernel';
import { formatTime, planRestore, restoreBackup, restorePointOf } from '@kiwi/restore';
import type { FoundCommand, RestoreOptions, RestoreResult, ShardPlan } from '@kiwi/restore';
import { parsePinned, shardsMax } from '@kiwi/sharding';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import { takeoverOf } from '../node/old-members.ts';

const progressMs = 1000;

export interface RestoreFlags {
  readonly dataDir?: string;
  readonly to?: string;
  readonly at?: string;
  readonly before?: string;
  readonly orEarlier?: boolean;
  readonly members?: string;
  readonly shards?: string;
  readonly pinnedDatabases?: string;
  readonly replicas: string;
  readonly storageMemoryBytes?: string;
  readonly dryRun?: boolean;
  readonly endpoint?: string;
  readonly addressing?: string;
  readonly region?: string;
  readonly keyFile?: string;
  readonly supersede?: boolean;
  readonly config?: string;
}

/** Executes `kiwi restore`. */
export async function runRestore(
  sources: readonly string[],
  flags: RestoreFlags,
  environment: CliEnvironment,
): Promise<void> {
  const { dataDir: directory = '' } = flags;
  const options = {
    ...restoreOptionsOf(sources, flags, environment),
    takeover: flags.supersede === true ? await takeoverOf(flags.config, environment) : undefined,
    directory,
  };
  if (flags.dryRun === true) {
    const plans = await planRestore(options);
    return environment.stdout.write(plans.map(planText).join(''));
  }
  if (directory === '') throw new CliError('restore needs --data-dir, the new data directory.');
  await restore(options, environment);
}

/** What `kiwi restore` and `kiwi verify` have in common. */
export function restoreOptionsOf(
  [backup = '', ...otherDirectories]: readonly string[],
  flags: RestoreFlags,
  { env }: CliEnvironment,
): Omit<RestoreOptions, 'directory'> {
  const { endpoint = '', region = '', addressing, orEarlier = false } = flags;
  const keyFile = flags.keyFile ?? env['KIWI_BACKUP_KEY_FILE'];
  const isKeyOptional = flags.keyFile === undefined && backup !== env['KIWI_BACKUP_TARGET'];
  return {
    backup,
    otherDirectories,
    store: { endpoint, region, addressing, keyFile, isKeyOptional },
    point: restorePointOf(flags),
    orEarlier,
    members: flags.members?.split(',').map(memberOf),
    shards: flags.shards === undefined ? undefined : countOf('--shards', flags.shards, shardsMax),
    pinnedDatabases: pinnedOf(flags.pinnedDatabases),
    replicas: countOf('--replicas', flags.replicas, 9),
    memoryBytes: budgetOf(flags.storageMemoryBytes ?? env['KIWI_STORAGE_MEMORY_BYTES']),
  };
}

/**
 * Runs a restore, and shows its progress.
 * @returns its result, and the lines that say what it has reached
 */
export async function withProgress(
  verb: 'Restored' | 'Verified',
  run: (listeners: Pick<RestoreOptions, 'onLocated' | 'onProgress'>) => Promise<RestoreResult>,
  { stdout, stderr }: CliEnvironment,
): Promise<{ readonly restored: RestoreResult; readonly summary: readonly string[] }> {
  const startMs = performance.now();
  let progress = 'checkpoint: 0 MiB';
  const timer = setInterval(() => stderr.write(`${progress}\n`), progressMs);
  const restoring = run({
    onLocated: (sentences) => stdout.write(sentences.map((one) => `${one}\n`).join('')),
    onProgress: (text) => (progress = text),
  });
  const restored = await restoring.finally(() => clearInterval(timer));
  const { keys, timeMs, index, loss, remarks, defects } = restored;
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const entry = index === null ? '' : ` (log entry ${index})`;
  const done = defects.length === 0 ? verb : 'Restored';
  const summary = [
    `${done} ${counted(keys, 'key')} as of ${formatTime(timeMs)}${entry} in ${seconds} s.`,
    ...remarks,
  ];
  if (loss !== null)
    summary.push(`Warning: the cluster lacked data of the Redis it followed: ${loss}`);
  return { restored, summary };
}

async function restore(options: RestoreOptions, environment: CliEnvironment): Promise<void> {
  const { restored, summary } = await withProgress(
    'Restored',
    (listeners) => restoreBackup({ ...options, ...listeners }),
    environment,
  );
  const { clusterId, shards, sourceRemark } = restored;
  const warnings = [...restored.defects];
  if (sourceRemark !== null && options.store?.keyFile)
    warnings.push('The source is a data directory, so the key has not authenticated it.');
  const pinned = restored.pinnedDatabases.join();
  const pinning = pinned === '' ? '' : ` --pinned-databases ${pinned}`;
  const lines = [
    ...summary,
    ...warnings.map((warning) => `Warning: ${warning}`),
    `${resolve(options.directory)} belongs to the new cluster ${clusterId}.`,
    ...(shards === 1 ? [] : [`Start it with --shards ${shards}${pinning}.`]),
    ...(sourceRemark === null ? [] : [sourceRemark]),
  ];
  environment.stdout.write(`${lines.join('\n')}\n`);
}

function planText(plan: ShardPlan): string {
  const { shard, logEndMs, completeMs, undone, deletions } = plan;
  const prefix = shard === null ? '' : `${shard}/`;
  const owner = shard === null ? `the cluster ${plan.clusterId}` : `shard ${shard}`;
  const since = formatTime(plan.deletionsSinceMs);
  const lines = [
    `Data of ${owner}, from ${formatTime(plan.beginMs)}`,
    ...(plan.directory === undefined ? [] : [`Directory: ${plan.directory}`]),
    `Checkpoint: ${formatTime(plan.checkpointMs)}`,
    `Log after it: ${logEndMs === null ? 'none' : `up to ${formatTime(logEndMs)}`}`,
    ...(completeMs === Infinity
      ? []
      : [`Restored with all writes up to: ${formatTime(completeMs)}`]),
    ...(undone === null ? [] : [`Undone from here on: ${prefix}${rowOf(undone)}`]),
    deletions.length > 0
      ? `Large deletions since ${since}; --before with a position undoes one:`
      : `No large deletions since ${since}; --at searches from an earlier time.`,
    ...deletions.map((found) => `  ${prefix}${rowOf(found)}`),
  ];
  return `${lines.join('\n')}\n`;
}

function rowOf({ index, position, timeMs, db, args, argumentCount }: FoundCommand): string {
  const shown = args.map((arg) => Buffer.from(arg, 'latin1').toString()).join(' ');
  const more = argumentCount > args.length ? ` … (${counted(argumentCount - 1, 'argument')})` : '';
  return `${index}:${position.commandCount}  ${formatTime(timeMs)}  db ${db}  ${shown}${more}`;
}

function memberOf(entry: string): MemberAddress {
  const member = parseMember(entry.trim());
  if (typeof member !== 'string') return member;
  throw new CliError(`--members ${entry}: use id:host:port, such as 1:10.0.0.1:7379.`);
}

function pinnedOf(text: string | undefined): readonly number[] | undefined {
  if (text === undefined) return undefined;
  const list = parsePinned(text.split(/[\s,]+/).filter((one) => one !== ''));
  if (list !== null) return list;
  throw new CliError(`--pinned-databases ${text}: use numbers from 0 to 15, such as 1,2.`);
}

function budgetOf(text = ''): number | undefined {
  if (text === '' || text === 'unlimited') return undefined;
  const bytes = parseQuantity(text, 'bytes');
  if (bytes !== null && bytes >= 0) return bytes;
  throw new CliError(`--storage-memory-bytes ${text}: use a size such as 512mb, or unlimited.`);
}

function countOf(flag: string, text: string, max: number): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw new CliError(`${flag} ${text}: use a number from 1 to ${max}.`);
}
