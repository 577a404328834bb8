import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';
import type { BenchFlags } from '../commands/bench.ts';
import type { ExportFlags } from '../commands/export.ts';
import type { ImportFlags } from '../commands/import.ts';
import type { RestoreFlags } from '../commands/restore.ts';
import type { WatchFlags } from '../commands/watch.ts';
import { withNodeOptions } from './node-options.ts';

const importHelp = `
The data is loaded into a running Kiwi, through any of its nodes. The source is one of:
  dump.rdb              an RDB file
  appendonly.aof        an append-only file
  appendonlydir         the directory of an append-only file
  /var/lib/redis        a Redis data directory
  redis://host:6379     a running server; rediss:// uses TLS

Put Kiwi's password in REDISCLI_AUTH and the source's in SOURCE_AUTH, or enter them when prompted.

Exit codes: 0 = success, 1 = some data was not imported, or no node is reachable. Data skipped by
--skip-unsupported does not count as a failure.`;

const exportHelp = `
The file is a consistent snapshot for Redis 7.0 or later. Run the export on the host of any node.
With shards, you can run it anywhere, and each shard is captured at its own point in time.

Put the password in REDISCLI_AUTH, or enter it when prompted.

Exit codes: 0 = success, 1 = no file was written, for example because no node is reachable.`;

const restoreHelp = `
Give the value of backup.target: a directory or s3://bucket/prefix. You can also restore from the
data directory of a stopped node, such as a survivor after quorum loss. Of several directories,
such as those of a standby site, the newest copy of each shard is used. The source is not changed,
and without --supersede, neither is the old cluster.

S3 credentials come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or
from the file named by AWS_SHARED_CREDENTIALS_FILE.

Exit codes: 0 = success, 1 = the restore failed.`;

const verifyHelp = `
The command runs a restore, compares the data with the digests that the cluster has recorded, and
deletes the result. It needs the memory and the disk space of a restore, and only reads the backup.

Exit codes: 0 = success, 1 = the backup has a problem, or the check has failed.`;

const benchHelp = `
The benchmark runs SET and GET on keys with the prefix "kiwi:bench:", and deletes them afterward.
The load affects the cluster's other clients.

Put the password in REDISCLI_AUTH.

Exit codes: 0 = success, 1 = the benchmark failed, or no node is reachable.`;

const watchHelp = `
Each change is printed once and in order, until you press Ctrl-C. If the node fails, the command
switches to another member. If it misses changes, it exits with an error.

It reads a change feed that covers the prefix, or creates a temporary one. A temporary feed is
dropped when the command exits, or a minute after the command is killed.

Put the password in REDISCLI_AUTH, or enter it when prompted.

Exit codes: 0 = success, 1 = a rejected request or missed changes, 2 = no node is reachable at
startup.`;

/** Adds the commands that move, show or generate data. */
export function addDataCommands(program: Command, environment: CliEnvironment): void {
  const command = (name: string, summary: string): Command =>
    program
      .command(name)
      .description(summary)
      .hook('preAction', () => environment.enlargeHeap());

  importOptions(command('import', 'Imports data from Redis or Valkey.')).action(
    async (source: string, flags: ImportFlags) =>
      (await import('../commands/import.ts')).runImport(source, flags, environment),
  );
  exportOptions(command('export', 'Writes all data to an RDB file.')).action(
    async (file: string, flags: ExportFlags) =>
      (await import('../commands/export.ts')).runExport(file, flags, environment),
  );
  restoreOptions(
    command('restore', 'Creates a new cluster from a backup (point-in-time recovery).'),
  ).action(async (sources: string[], flags: RestoreFlags) =>
    (await import('../commands/restore.ts')).runRestore(sources, flags, environment),
  );
  verifyOptions(command('verify', 'Proves that a backup can be restored.')).action(
    async (sources: string[], flags: RestoreFlags) =>
      (await import('../commands/verify.ts')).runVerify(sources, flags, environment),
  );
  watchOptions(
    program.command('watch').description('Prints changes to keys as they happen.'),
  ).action(async (prefix: string, flags: WatchFlags) =>
    (await import('../commands/watch.ts')).runWatch(prefix, flags, environment),
  );
  benchOptions(command('bench', 'Measures the throughput and latency of a cluster.')).action(
    async (flags: BenchFlags) =>
      (await import('../commands/bench.ts')).runBench(flags, environment),
  );
}

function importOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<source>', 'a file, a directory or a running server')
    .option('--replace', 'overwrite existing keys')
    .option(
      '--resume <position>',
      'resume an interrupted RDB import at the position that it printed',
    )
    .option(
      '--follow',
      'keep copying changed keys from a running server until Ctrl-C; implies --replace',
    )
    .option('--skip-unsupported', 'skip keys of unsupported types, and list them')
    .option('--ignore-other-files', 'import the source even if files next to it may be newer')
    .option('--rate <keys>', 'load at most this many keys per second')
    .addHelpText('after', importHelp);
}

function exportOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<file>', 'the RDB file to write')
    .option(
      '--data-dir <directory>',
      "the node's data directory, if it is mounted at a different path here",
    )
    .option(
      '--whole-streams',
      'keep idempotent producers and released entries, which only Redis 8.8 and Kiwi can load',
    )
    .addHelpText('after', exportHelp);
}

function restoreOptions(command: Command): Command {
  command
    .argument('<backup...>', 'the backup, or the data directories of stopped nodes')
    .option('--data-dir <directory>', 'the new data directory; required except with --dry-run');
  return withRestoreOptions(command)
    .option('--supersede', 'take over after the loss of a site; its members stop if they return')
    .option('-c, --config <file>', "a node's configuration, whose certificates --supersede uses")
    .option('--dry-run', 'only show the plan, and large deletions that --before could undo')
    .addHelpText('after', restoreHelp);
}

function verifyOptions(command: Command): Command {
  command
    .argument('[backup...]', "the backup; default: the node's backup.target, with its settings")
    .option('--data-dir <directory>', 'where to build the result; default: the temporary directory')
    .option('-c, --config <file>', "a node's configuration; default: KIWI_CONFIG");
  return withRestoreOptions(command).addHelpText('after', verifyHelp);
}

function withRestoreOptions(command: Command): Command {
  return command
    .option(
      '--at <time>',
      'the point in time to restore: "2026-12-18 14:03:20" (local time) or ' +
        '2026-12-18T14:03:20Z; default: the latest data',
    )
    .option(
      '--to <time|index>',
      'like --at, but also accepts the index of the last log entry to restore',
    )
    .option(
      '--before <command>',
      'restore to just before the last command that begins with these words, such as FLUSHALL ' +
        'or "DEL users", or to just before a position listed by --dry-run',
    )
    .option(
      '--or-earlier',
      'restore what is available if the backup has defects, or may end too early',
    )
    .option(
      '--members <list>',
      'the members of the new cluster: 1:10.0.0.1:7379,2:10.0.0.2:7379,… Give each of them a ' +
        'copy of the directory; default: node 1, which others can join',
    )
    .option(
      '--shards <number>',
      'the number of shards in the new cluster; default: as in the backup. With several, each ' +
        'member needs only its own subdirectory',
    )
    .option(
      '--pinned-databases <list>',
      'the databases that the new cluster keeps in shard 0: 1,2, or "" for none; default: those ' +
        'of the backup',
    )
    .option('--replicas <number>', 'the number of members that store each shard, if sharded', '3')
    .option(
      '--storage-memory-bytes <size>',
      'the memory budget, such as 512mb; the new cluster then keeps its data on disk. Default: ' +
        'KIWI_STORAGE_MEMORY_BYTES, or 128mb for data that was already on disk',
    )
    .option('--key-file <file>', 'the keys of an encrypted backup; default: KIWI_BACKUP_KEY_FILE')
    .option('--endpoint <url>', 'the URL of the S3-compatible storage; default: AWS_ENDPOINT_URL')
    .option('--addressing <style>', 'path (host/bucket) or virtual (bucket.host); default: path')
    .option('--region <name>', 'the S3 region; default: AWS_REGION');
}

function watchOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<prefix>', 'the key prefix, or "" for all keys')
    .option('-n, --database <number>', 'the database; default: from the URL (redis://host/1), or 0')
    .option('--json', 'print one line of JSON for each change')
    .addHelpText('after', watchHelp);
}

function benchOptions(command: Command): Command {
  return withNodeOptions(command)
    .option('--seconds <number>', 'how long to benchmark each command', '5')
    .option('--clients <number>', 'the number of connections', '50')
    .option('--pipeline <number>', 'the number of commands in each pipeline', '1')
    .option('--value-bytes <number>', 'the size of each value', '100')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', benchHelp);
}
