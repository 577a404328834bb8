import { transferError } from '@kiwi/kernel';
import {
  askPassword,
  FollowedRedisSource,
  ImportSummary,
  isServerUrl,
  LineConnection,
  openSource,
  restoreKeys,
  resumedSource,
} from '@kiwi/migration';
import type { ImportSource, ServerAddress } from '@kiwi/migration';
import { stopSignal } from '../signals.ts';
import { kiwiAddress, nodeOptions, nodeOptionsHelp } from './kiwi-address.ts';
import { parseOptions } from './parse-options.ts';

const help = `Usage: kiwi import SOURCE [options]

Loads the data of a Redis or Valkey into a running Kiwi, through any of its nodes.

SOURCE is one of:
  dump.rdb              an RDB file
  appendonly.aof        an append-only file
  appendonlydir         the directory of an append-only file
  redis://host:6379     a running server; rediss:// uses TLS

Options:
${nodeOptionsHelp}
  --replace             overwrite keys that exist
  --resume POSITION     continue the interrupted import of an RDB file at the position it printed
  --follow              go on copying the keys that change on a running server, until Ctrl-C;
                        includes --replace
  --rate KEYS           load at most this many keys per second
  --help                print this text

Passwords come from the variables REDISCLI_AUTH (of Kiwi) and SOURCE_AUTH (of the source), or from
the terminal. The exit status is 1 if anything was not imported.
`;

const passwordVariable = 'REDISCLI_AUTH';
const progressMs = 1000;

/** Executes `kiwi import`. */
export async function importCommand(argv: readonly string[]): Promise<void> {
  const { values, positionals } = optionsOf(argv);
  if (values.help === true) {
    process.stdout.write(help);
    return;
  }
  const [from] = positionals;
  if (from === undefined || positionals.length > 1) {
    throw transferError('import needs one source. See kiwi import --help.');
  }
  const rate = values.rate === undefined ? Infinity : Number(values.rate);
  if (!(rate > 0)) throw transferError(`--rate ${values.rate}: must be a number above 0`);
  const isFollowing = values.follow === true;
  const isReplacing = values.replace === true || isFollowing;
  if (isFollowing && !isServerUrl(from))
    throw transferError('--follow needs a running server: redis://host:6379');

  const whole = await (isFollowing ? FollowedRedisSource.open(from) : openSource(from));
  const source: ImportSource =
    values.resume === undefined ? whole : resumedSource(whole, values.resume);
  const connection = await signIn(await kiwiAddress(values));
  const summary = new ImportSummary();
  const startMs = performance.now();
  const seconds = () => (performance.now() - startMs) / 1000;
  let stoppedBy: string | null = null;
  void stopSignal().then((signal) => {
    if (source.finish?.() !== true) stoppedBy = signal;
  });
  const position = () => (source.canResume === true ? summary.position : null);
  const progress = setInterval(() => {
    const perSecond = Math.round(summary.imported / seconds());
    const place = position() === null ? '' : `, position ${position()}`;
    process.stderr.write(
      `${source.progress()}, ${summary.imported} keys, ${perSecond}/s${place}\n`,
    );
  }, progressMs);
  try {
    await restoreKeys(source.batches, connection, {
      ...{ isReplacing, isFollowing, rate, summary },
      stoppedBy: () => stoppedBy,
    });
  } catch (error) {
    process.stdout.write(summary.text(seconds()));
    // A resumed import that has loaded nothing leaves the earlier advice valid.
    if (values.resume === undefined || position() !== null) {
      process.stderr.write(`The import is incomplete. ${adviceFor(isFollowing, position())}\n`);
    }
    throw error;
  } finally {
    clearInterval(progress);
    connection.close();
    source.close?.();
  }
  process.stdout.write(summary.text(seconds()));
  if (summary.skipped > 0) throw transferError(`${summary.skipped} items were not imported.`);
}

function adviceFor(isFollowing: boolean, position: number | null): string {
  // A new import would not learn which keys were deleted in between.
  if (isFollowing) return 'Delete the imported keys, and repeat it.';
  return position === null ? 'Repeat it with --replace.' : `Continue it with --resume ${position}.`;
}

function optionsOf(argv: readonly string[]) {
  return parseOptions('import', {
    args: [...argv],
    allowPositionals: true,
    options: {
      ...nodeOptions,
      replace: { type: 'boolean' },
      resume: { type: 'string' },
      follow: { type: 'boolean' },
      rate: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  });
}

async function signIn(address: ServerAddress): Promise<LineConnection> {
  const connection = await LineConnection.connect(address);
  let password = address.password ?? process.env[passwordVariable] ?? null;
  if (password === null && (await connection.ask('PING')).startsWith('-NOAUTH')) {
    password = await askPassword('Kiwi', passwordVariable);
  }
  const user = address.user === null ? [] : [address.user];
  if (password !== null) {
    const reply = await connection.ask('AUTH', ...user, password);
    if (!reply.startsWith('+')) throw transferError(`Kiwi refused the password: ${reply.slice(1)}`);
  }
  const reply = await connection.ask('PING');
  if (reply !== '+PONG') throw transferError(`Kiwi cannot be used: ${reply.slice(1)}`);
  // Shards in mode `redirect` need it. Every other server may refuse it.
  await connection.ask('CLUSTER', 'FORWARD');
  return connection;
}
