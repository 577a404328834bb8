import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import type { NodeOptions } from '../node/named-node.ts';
import { kiwiPassword, withPassword } from '../node/password.ts';
import { redisAddress } from '../node/redis-address.ts';
import { jsonLine, textLine } from '../watch/change-line.ts';
import type { Change } from '../watch/change-line.ts';
import { FailoverClient } from '../watch/failover-client.ts';
import { Watcher } from '../watch/watcher.ts';

export interface WatchFlags extends NodeOptions {
  readonly database?: string;
  readonly json?: boolean;
}

/** Executes `kiwi watch`. */
export async function runWatch(
  prefix: string,
  flags: WatchFlags,
  environment: CliEnvironment,
): Promise<void> {
  const { path = '/0', ...node } = await redisAddress(flags, environment);
  const database = flags.database ?? path.slice(1);
  if (!/^\d+$/.test(database)) throw new CliError(`The database "${database}" must be a number.`);
  const address = await withPassword(node, kiwiPassword, environment);
  const tell = (sentence: string) => environment.stderr.write(`${sentence}\n`);
  const write = (text: string) =>
    new Promise<boolean>((resolve) => environment.stdout.write(text, (error) => resolve(!error)));
  const client = new FailoverClient(address, database, tell);
  const format = flags.json === true ? jsonLine : textLine;
  const watcher = new Watcher(client, Buffer.from(prefix).toString('latin1'), tell);
  const print = (changes: readonly Change[]) =>
    write(changes.map((change) => `${format(change)}\n`).join(''));
  try {
    await Promise.race([environment.stopSignal(), watcher.run(print)]);
  } finally {
    await watcher.end();
  }
}
