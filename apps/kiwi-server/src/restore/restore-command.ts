import { resolve } from 'node:path';
import { parseMember } from '@kiwi/cluster-config';
import type { MemberAddress } from '@kiwi/cluster-config';
import { transferError } from '@kiwi/kernel';
import {
  findCommands,
  isDestructive,
  locateShards,
  openSources,
  restoredMoment,
  restoreGroup,
  restoreMachines,
  restorePointOf,
  textOf,
} from '@kiwi/restore';
import type { FoundCommand, LocatedShard, NewCluster } from '@kiwi/restore';
import { shardsMax } from '@kiwi/sharding';
import { parseOptions } from '../transfer/parse-options.ts';

const help = `Usage: kiwi restore BACKUP --data-dir DIRECTORY [options]

Creates the data of a new cluster from a backup. The running cluster and the backup stay unchanged.

BACKUP is what backup.target names: a directory or s3://bucket/prefix. Or it is the data directory
of a stopped node, such as the last one of a cluster that lost its majority.

Options:
  --data-dir DIRECTORY  the new data directory
  --at TIME             as of this time: "2026-12-18 14:03:20" (time of this machine), or with a
                        zone: 2026-12-18T14:03:20Z. Default: the end of the backup
  --to TIME|INDEX       as --at, but a number means this entry of the log, which is included
  --before COMMAND      undo a command and all after it: FLUSHALL, "DEL users". The last one that
                        begins with these words counts. Or a position that --dry-run names
  --or-earlier          if the backup is not known to reach the moment, restore what it has
  --members LIST        the members of the new cluster: 1:10.0.0.1:7379,2:10.0.0.2:7379,… Give each
                        of them a copy of the directory. Default: node 1, which others can join
  --shards NUMBER       the shards of the new cluster. Default: as many as the backup has. With
                        several, each member needs only its own folder of the directory
  --replicas NUMBER     on how many members each of several shards is. Default: 3
  --dry-run             write nothing; show what would be restored, and large deletions to undo
  --endpoint URL, --region NAME
                        where the S3-compatible store is; default: AWS_ENDPOINT_URL, AWS_REGION
  --help                print this text

The keys for the store come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.
`;

const progressMs = 1000;
/** How many large deletions are listed. */
const deletionsMax = 20;
/** The search for them begins this long before the checkpoint, which may be seconds old. */
const deletionsSinceMs = 3_600_000;

/** Executes `kiwi restore`. */
export async function restoreCommand(argv: readonly string[]): Promise<void> {
  const { values, positionals } = optionsOf(argv);
  if (values.help === true) {
    process.stdout.write(help);
    return;
  }
  const [from, ...rest] = positionals;
  if (from === undefined || rest.length > 0) {
    throw transferError('restore needs one backup. See kiwi restore --help.');
  }
  const point = restorePointOf(values);
  const machines = membersOf(values.members);
  const { endpoint = '', region = '' } = values;
  const access = { endpoint, region, accessKey: '', secretKey: '' };
  const isDryRun = values['dry-run'] === true;
  const directory = values['data-dir'] ?? '';
  if (directory === '' && !isDryRun) {
    throw transferError('restore needs --data-dir, the new data directory.');
  }
  const sources = await openSources(from, access);
  try {
    const cluster = {
      machines,
      isStandalone: values.members === undefined,
      shards: countOf('--shards', values.shards ?? String(sources.length), shardsMax),
      replicas: countOf('--replicas', values.replicas, 9),
    };
    const shards = await locateShards(sources, point, values['or-earlier']);
    if (!isDryRun) return await restore(shards, directory, cluster);
    for (const [i, shard] of shards.entries())
      await showPlan(shard, shards.length === 1 ? null : i);
  } finally {
    for (const source of sources) await source.close?.();
  }
}

async function restore(
  shards: readonly LocatedShard[],
  path: string,
  cluster: NewCluster,
): Promise<void> {
  const startMs = performance.now();
  let progress = 'checkpoint: 0 MiB';
  const timer = setInterval(() => process.stderr.write(`${progress}\n`), progressMs);
  const job = { shards, onProgress: (text: string) => (progress = text) };
  const members = cluster.machines.map(({ id, address }) => ({ id: String(id), address }));
  const restoring =
    cluster.shards === 1
      ? restoreGroup(job, { index: 0, count: 1 }, path, members)
      : restoreMachines(job, path, cluster);
  const restored = await restoring.finally(() => clearInterval(timer));
  const { keys, index, clusterId, loss } = restored;
  const { timeMs, remarks } = restoredMoment(shards, restored.timeMs);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const entry = index === null ? '' : ` (log entry ${index})`;
  const remark = shards[0]?.source.remark;
  process.stdout.write(
    `Restored ${keys} keys as of ${textOf(timeMs)}${entry} in ${seconds} s.\n` +
      remarks.map((line) => `${line}\n`).join('') +
      (loss === null
        ? ''
        : `Warning: the cluster lacked data of the Redis it followed: ${loss}\n`) +
      `${resolve(path)} belongs to the new cluster ${clusterId}.\n` +
      (cluster.shards === 1 ? '' : `Start it with --shards ${cluster.shards}.\n`) +
      (remark === undefined ? '' : `${remark}\n`),
  );
}

/** @param shard null when there is only one */
async function showPlan({ source, route }: LocatedShard, shard: number | null): Promise<void> {
  const prefix = shard === null ? '' : `${shard}/`;
  const owner = shard === null ? `the cluster ${source.clusterId}` : `shard ${shard}`;
  const { checkpoint, log, command, completeMs } = route;
  const last = log.at(-1);
  const lines = [
    `Data of ${owner}, from ${textOf(source.catalog.checkpoints[0]?.timeMs ?? 0)}`,
    `Checkpoint: ${textOf(checkpoint.timeMs)}`,
    `Log after it: ${last === undefined ? 'none' : `up to ${textOf(last.timeMs)}`}`,
    ...(completeMs === Infinity ? [] : [`Restored with all writes up to: ${textOf(completeMs)}`]),
    ...(command === null ? [] : [`Undone from here on: ${prefix}${rowOf(command)}`]),
  ];
  const sinceMs = checkpoint.timeMs - deletionsSinceMs;
  const earlier = source.catalog.log.filter(
    ({ lastIndex, timeMs }) => lastIndex <= checkpoint.index && timeMs >= sinceMs,
  );
  const deletions: string[] = [];
  for await (const found of findCommands(source, [...earlier, ...log], isDestructive)) {
    deletions.push(`  ${prefix}${rowOf(found)}`);
    if (deletions.length === deletionsMax) break;
  }
  lines.push(
    deletions.length > 0
      ? `Large deletions since ${textOf(sinceMs)}; --before with a position undoes one:`
      : `No large deletions since ${textOf(sinceMs)}; --at searches from an earlier time.`,
  );
  process.stdout.write(`${[...lines, ...deletions].join('\n')}\n`);
}

function rowOf({ index, position, timeMs, db, args, argumentCount }: FoundCommand): string {
  const shown = args.map((arg) => Buffer.from(arg, 'latin1').toString()).join(' ');
  const more = argumentCount > args.length ? ` … (${argumentCount - 1} arguments)` : '';
  return `${index}:${position.commandCount}  ${textOf(timeMs)}  db ${db}  ${shown}${more}`;
}

/** The address of a single member is corrected when it starts. */
function membersOf(text = '1:127.0.0.1:7379'): readonly MemberAddress[] {
  return text.split(',').map((entry) => {
    const member = parseMember(entry.trim());
    if (typeof member !== 'string') return member;
    throw transferError(`--members ${entry}: use id:host:port, such as 1:10.0.0.1:7379.`);
  });
}

function countOf(flag: string, text: string, max: number): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
  throw transferError(`${flag} ${text}: use a number from 1 to ${max}.`);
}

function optionsOf(argv: readonly string[]) {
  return parseOptions('restore', {
    args: [...argv],
    allowPositionals: true,
    options: {
      'data-dir': { type: 'string' },
      to: { type: 'string' },
      at: { type: 'string' },
      before: { type: 'string' },
      'or-earlier': { type: 'boolean' },
      members: { type: 'string' },
      shards: { type: 'string' },
      replicas: { type: 'string', default: '3' },
      'dry-run': { type: 'boolean' },
      endpoint: { type: 'string' },
      region: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  });
}
