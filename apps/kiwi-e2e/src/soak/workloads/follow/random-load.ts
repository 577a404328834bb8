import { laterSequences, randomWrites } from '@kiwi/redis-oracle';
import type { LoggedCommand } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { sleep } from '@kiwi/test-cluster';

const commandsPerStep = 200;
/** Blocking commands would stop the load, and FLUSHALL would leave nothing to compare. */
const leftOut = /^(b[lrz]|flush)/i;
const script = `redis.call('SADD', KEYS[1], ARGV[1], math.random(1000))
  redis.call('SET', 'brief:' .. redis.call('SPOP', KEYS[1]), 'v', 'PX', 50)`;

export interface LoadOptions {
  readonly writesPerSecond: number;
  readonly seed: number;
  /** The program of a newer server. A third of the load are then the commands that it has added. */
  readonly server?: string;
}

/** Sends random writes, transactions and scripts until `stop` returns true. Counts the writes. */
export async function writeRandomly(
  port: number,
  { writesPerSecond, seed, server }: LoadOptions,
  stop: () => boolean,
  isWanted: (args: readonly string[]) => boolean = () => true,
): Promise<number> {
  const client = await RespClient.connect({ port });
  const writes = mixed(randomWrites(seed, 30_000), laterCalls(seed, server)).filter(
    ({ args }) => !leftOut.test(args[0] ?? '') && isWanted(args),
  );
  const started = Date.now();
  let sent = 0;
  for (let at = 0; !stop(); at = (at + commandsPerStep) % writes.length) {
    // By database, because in Kiwi a SELECT waits for the writes before it.
    const step = writes.slice(at, at + commandsPerStep).sort((a, b) => a.db - b.db);
    await client.pipeline([
      ...step.flatMap(({ db, args }, i) =>
        db === step[i - 1]?.db ? [args] : [['SELECT', String(db)], args],
      ),
      ['SELECT', '9'],
      ['MULTI'],
      ['INCR', 'steps'],
      ['RPUSH', 'list', String(sent)],
      ['EXEC'],
      ['EVAL', script, '1', 'set', String(sent)],
    ]);
    sent += commandsPerStep;
    const aheadMs = (sent / writesPerSecond) * 1000 - (Date.now() - started);
    if (aheadMs > 0) await sleep(aheadMs);
  }
  await client.close();
  return sent;
}

function laterCalls(seed: number, program: string | undefined): LoggedCommand[] {
  if (program === undefined) return [];
  const lists = laterSequences(seed, 2000)
    .filter(({ server }) => server?.program === program)
    .map(({ commands }) => commands.filter((args) => !args.some((word) => /^block$/i.test(word))));
  // The grammars take turns.
  return (lists[0] ?? [])
    .flatMap((_, i) => lists.flatMap((list) => list.slice(i, i + 1)))
    .map((args) => ({ db: 0, args }));
}

function mixed(writes: LoggedCommand[], later: readonly LoggedCommand[]): LoggedCommand[] {
  if (later.length === 0) return writes;
  return writes.flatMap((write, i) =>
    i % 2 === 0 ? [write, later[(i / 2) % later.length] as LoggedCommand] : [write],
  );
}

/** Nothing may expire while the data are compared. */
export async function removeDeadlines(source: RespClient): Promise<void> {
  for (const db of ['0', '1', '2', '9']) {
    await source.command('SELECT', db);
    // Unlike KEYS, SCAN makes Redis delete the expired keys, which its digest would include.
    let cursor = '0';
    do {
      const page = plainReply(await source.command('SCAN', cursor, 'COUNT', '1000'));
      const [next, keys] = page as [string, string[]];
      await source.pipeline(keys.map((key) => ['PERSIST', key]));
      cursor = next;
    } while (cursor !== '0');
  }
}
