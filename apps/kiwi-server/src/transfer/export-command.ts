import { stat } from 'node:fs/promises';
import { copyCheckpoint } from '@kiwi/data-directory';
import { transferError } from '@kiwi/kernel';
import { connectRedis, downloadRdb, writeRdbFile } from '@kiwi/migration';
import type { Redis } from 'ioredis';
import { stopSignal } from '../signals.ts';
import { kiwiAddress, nodeOptions, nodeOptionsHelp } from './kiwi-address.ts';
import { parseOptions } from './parse-options.ts';

const help = `Usage: kiwi export FILE [options]

Writes all data of a running Kiwi to an RDB file, which Redis 7.0 and later load. The file shows the
data at one moment. Run it on the machine of any node of the cluster. With shards, it runs anywhere,
and each shard has its own moment.

Options:
${nodeOptionsHelp}
  --data-dir DIRECTORY  the node's data directory, if it has another name here than for the node
  --help                print this text

The password comes from the variable REDISCLI_AUTH or from the terminal.
`;

const progressMs = 1000;

/** Executes `kiwi export`. */
export async function exportCommand(argv: readonly string[]): Promise<void> {
  const { values, positionals } = optionsOf(argv);
  if (values.help === true) {
    process.stdout.write(help);
    return;
  }
  const [file] = positionals;
  if (file === undefined || positionals.length > 1) {
    throw transferError('export needs one file. See kiwi export --help.');
  }
  const startMs = performance.now();
  const address = await kiwiAddress(values);
  const redis = await connectRedis(address, 'REDISCLI_AUTH');
  let written = 0;
  let stoppedBy: string | null = null;
  void stopSignal().then((signal) => (stoppedBy = signal));
  const onKeys = (count: number): void => {
    written = count;
    if (stoppedBy !== null) throw transferError(`Stopped by ${stoppedBy}. No file was written.`);
  };
  const progress = setInterval(() => process.stderr.write(`${written} keys\n`), progressMs);
  try {
    const result = (await hasShards(redis))
      ? await downloadRdb({ ...address, password: redis.options.password || null }, file, onKeys)
      : await convertCheckpoint(await saveCheckpoint(redis, values['data-dir']), file, onKeys);
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    const moment = 'index' in result ? `, as of log index ${result.index}` : '';
    process.stdout.write(
      `Exported ${result.keys} keys to ${file} (${result.bytes} bytes) in ${seconds} s${moment}.\n`,
    );
  } finally {
    clearInterval(progress);
    redis.disconnect();
  }
}

async function hasShards(redis: Redis): Promise<boolean> {
  return (await redis.info('raft')).includes('raft_num_shards:');
}

async function convertCheckpoint(directory: string, file: string, onKeys: (keys: number) => void) {
  const { checkpoint, remove } = await copyCheckpoint(directory);
  return writeRdbFile(checkpoint, file, onKeys).finally(remove);
}

/** Lets the node save what is acknowledged by now. Returns its data directory. */
async function saveCheckpoint(redis: Redis, dataDirectory?: string): Promise<string> {
  // A read waits until this node has applied everything that the cluster has acknowledged.
  await redis.dbsize();
  await redis.save();
  const directory = dataDirectory ?? ((await redis.config('GET', 'dir')) as string[])[1] ?? '';
  const isThere = await stat(directory).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (isThere) return directory;
  throw transferError(
    `The data directory of ${redis.options.host}:${redis.options.port} is not on this machine (${directory}). ` +
      'Run the export where the node runs, or name the directory by --data-dir.',
  );
}

function optionsOf(argv: readonly string[]) {
  return parseOptions('export', {
    args: [...argv],
    allowPositionals: true,
    options: {
      ...nodeOptions,
      'data-dir': { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  });
}
