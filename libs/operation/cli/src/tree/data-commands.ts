import type { Command } from 'commander';
import type { CliEnvironment } from '../cli-environment.ts';
import type { BenchFlags } from '../commands/bench.ts';
import type { ExportFlags } from '../commands/export.ts';
import type { ImportFlags } from '../commands/import.ts';
import type { RestoreFlags } from '../commands/restore.ts';
import type { WatchFlags } from '../commands/watch.ts';
import { withNodeOptions } from './node-options.ts';

const importHelp = `
The data go into a running Kiwi, through any of its nodes. The source is one of:
  dump.rdb              an RDB file
  appendonly.aof        an append-only file
  appendonlydir         the directory of an append-only file
  /var/lib/redis        the data directory of a Redis
  redis://host:6379     a running server; rediss:// uses TLS

Passwords come from the variables REDISCLI_AUTH (of Kiwi) and SOURCE_AUTH (of the source), or from
the terminal.

Exit codes: 0 = success, 1 = anything was not imported, also when no node answers. What
--skip-unsupported leaves out does not count.`;

const exportHelp = `
Redis 7.0 and later load the file. It shows the data at one moment. Run the export on the machine of
any node of the cluster. With shards, it runs anywhere, and each shard has its own moment.

The password comes from the variable REDISCLI_AUTH or from the terminal.

Exit codes: 0 = success, 1 = no file was written, also when no node answers.`;

const restoreHelp = `
The backup is what backup.target names: a directory or s3://bucket/prefix. Or it is the data
directory of a stopped node, such as the last one of a cluster that lost its majority. The running
cluster and the backup stay unchanged.

The keys for the store come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or
from the file that AWS_SHARED_CREDENTIALS_FILE names.

Exit codes: 0 = success, 1 = the restore has failed.`;

const benchHelp = `
It measures SET and GET with keys that begin with "kiwi:bench:", and deletes them at the end. The
cluster's other clients feel the load.

The password comes from the variable REDISCLI_AUTH.

Exit codes: 0 = success, 1 = the measurement has failed, also when no node answers.`;

const watchHelp = `
It prints each change once and in order, until Ctrl-C. If its node is lost, it continues at another
member. If changes are missing, it says so and ends.

It reads a feed that has all changes of these keys. Without one, it creates its own, which ends with
the command, or a minute after that is killed.

The password comes from the variable REDISCLI_AUTH or from the terminal.

Exit codes: 0 = success, 1 = a refusal or missing changes, 2 = no node answers at the start.`;

/** Adds the commands that move, show or generate data. */
export function addDataCommands(program: Command, environment: CliEnvironment): void {
  const command = (name: string, summary: string): Command =>
    program
      .command(name)
      .description(summary)
      .hook('preAction', () => environment.enlargeHeap());

  importOptions(command('import', 'Loads the data of a Redis or Valkey.')).action(
    async (source: string, flags: ImportFlags) =>
      (await import('../commands/import.ts')).runImport(source, flags, environment),
  );
  exportOptions(command('export', 'Writes all data to an RDB file.')).action(
    async (file: string, flags: ExportFlags) =>
      (await import('../commands/export.ts')).runExport(file, flags, environment),
  );
  restoreOptions(command('restore', 'Creates a new cluster from a backup.')).action(
    async (backup: string, flags: RestoreFlags) =>
      (await import('../commands/restore.ts')).runRestore(backup, flags, environment),
  );
  watchOptions(program.command('watch').description('Prints the changes of keys.')).action(
    async (prefix: string, flags: WatchFlags) =>
      (await import('../commands/watch.ts')).runWatch(prefix, flags, environment),
  );
  benchOptions(command('bench', 'Measures how quickly a cluster answers.')).action(
    async (flags: BenchFlags) =>
      (await import('../commands/bench.ts')).runBench(flags, environment),
  );
}

function importOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<source>', 'a file, a directory or a running server')
    .option('--replace', 'overwrite keys that exist')
    .option(
      '--resume <position>',
      'continue an interrupted import of an RDB file at the position it printed',
    )
    .option(
      '--follow',
      'go on copying the keys that change on a running server, until Ctrl-C; includes --replace',
    )
    .option('--skip-unsupported', 'go on without the keys of types that Kiwi lacks, and name them')
    .option('--ignore-other-files', 'import the source although files beside it may be newer')
    .option('--rate <keys>', 'load at most this many keys per second')
    .addHelpText('after', importHelp);
}

function exportOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<file>', 'the RDB file to write')
    .option(
      '--data-dir <directory>',
      "the node's data directory, if it has another name here than for the node",
    )
    .option('--whole-streams', 'keep the state of streams that only Redis 8.8 and Kiwi can load')
    .addHelpText('after', exportHelp);
}

function restoreOptions(command: Command): Command {
  return command
    .argument('<backup>', 'the backup, or the data directory of a stopped node')
    .option('--data-dir <directory>', 'the new data directory; only --dry-run works without it')
    .option(
      '--at <time>',
      'as of this time: "2026-12-18 14:03:20" (time of this machine), or with a zone: ' +
        '2026-12-18T14:03:20Z; default: the end of the backup',
    )
    .option(
      '--to <time|index>',
      'as --at, but a number means this entry of the log, which is included',
    )
    .option(
      '--before <command>',
      'undo a command and all after it: FLUSHALL, "DEL users". The last one that begins with ' +
        'these words counts. Or a position that --dry-run names',
    )
    .option('--or-earlier', 'if the backup is not known to reach the moment, restore what it has')
    .option(
      '--members <list>',
      'the members of the new cluster: 1:10.0.0.1:7379,2:10.0.0.2:7379,… Give each of them a ' +
        'copy of the directory; default: node 1, which others can join',
    )
    .option(
      '--shards <number>',
      'the shards of the new cluster; default: as many as the backup has. With several, each ' +
        'member needs only its own folder of the directory',
    )
    .option(
      '--pinned-databases <list>',
      'the databases that the new cluster keeps in shard 0: 1,2, or "" for none; default: those ' +
        'of the backup',
    )
    .option('--replicas <number>', 'on how many members each of several shards is', '3')
    .option(
      '--storage-memory-bytes <size>',
      'how much of the data to keep in memory, such as 512mb; the new cluster then has its data ' +
        'on disk. Default: KIWI_STORAGE_MEMORY_BYTES, or 128mb for data that were on disk',
    )
    .option('--dry-run', 'write nothing; show what would be restored, and large deletions to undo')
    .option('--endpoint <url>', 'where the S3-compatible store is; default: AWS_ENDPOINT_URL')
    .option('--addressing <style>', 'path (host/bucket) or virtual (bucket.host); default: path')
    .option('--region <name>', 'the region of the store; default: AWS_REGION')
    .addHelpText('after', restoreHelp);
}

function watchOptions(command: Command): Command {
  return withNodeOptions(command)
    .argument('<prefix>', 'what the keys begin with; "" for all keys')
    .option('-n, --database <number>', 'default: that of the address, as in redis://host/1, or 0')
    .option('--json', 'print one line of JSON for each change')
    .addHelpText('after', watchHelp);
}

function benchOptions(command: Command): Command {
  return withNodeOptions(command)
    .option('--seconds <number>', "duration of each command's measurement", '5')
    .option('--clients <number>', 'connections', '50')
    .option('--pipeline <number>', 'commands that a client sends at once', '1')
    .option('--value-bytes <number>', 'length of the values', '100')
    .option('--json', 'print JSON for programs')
    .addHelpText('after', benchHelp);
}
