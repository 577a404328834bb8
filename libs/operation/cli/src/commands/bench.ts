import { encodeCommand } from '@kiwi/resp-protocol';
import { LoadConnection, measureLoad } from '../bench/measure-load.ts';
import type { LoadFigures } from '../bench/measure-load.ts';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import type { NodeOptions } from '../node/named-node.ts';
import { kiwiPassword } from '../node/password.ts';
import { redisAddress } from '../node/redis-address.ts';
import { printer } from '../output.ts';

export interface BenchFlags extends NodeOptions {
  readonly seconds: string;
  readonly clients: string;
  readonly pipeline: string;
  readonly valueBytes: string;
  readonly json?: boolean;
}

const keyCount = 10_000;

/** Executes `kiwi bench`. */
export async function runBench(flags: BenchFlags, environment: CliEnvironment): Promise<void> {
  const seconds = integerOf('--seconds', flags.seconds, 3600);
  const clients = integerOf('--clients', flags.clients, 10_000);
  const pipeline = integerOf('--pipeline', flags.pipeline, 10_000);
  const value = 'x'.repeat(integerOf('--value-bytes', flags.valueBytes, 64 * 1024 * 1024));
  const node = await redisAddress(flags, environment);
  const password = node.password ?? environment.env[kiwiPassword] ?? null;
  const connections = await Promise.all(
    Array.from({ length: clients }, () => LoadConnection.open({ ...node, password })),
  );
  const keys = Array.from({ length: keyCount }, (_, i) => `kiwi:bench:${i}`);
  const commands = {
    SET: keys.map((key) => () => encodeCommand(['SET', key, value])),
    GET: keys.map((key) => () => encodeCommand(['GET', key])),
  };
  const figures: Record<string, LoadFigures> = {};
  try {
    for (const [name, choices] of Object.entries(commands)) {
      const draw = () => choices[Math.floor(Math.random() * keyCount)]?.() as Buffer;
      figures[name] = await measureLoad(connections, seconds, () =>
        Array.from({ length: pipeline }, draw),
      );
    }
    await connections[0]?.run([encodeCommand(['UNLINK', ...keys])]);
  } finally {
    for (const connection of connections) connection.close();
  }
  printer(environment.stdout, flags)(figures, () => table(figures));
}

/** The options have limits, so that a typing error does not exhaust the machine. */
function integerOf(flag: string, text: string, max: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= max) return value;
  throw new CliError(`${flag} ${text}: must be an integer from 1 to ${max}`);
}

/** Formats one row for each command. */
function table(figures: Readonly<Record<string, LoadFigures>>): string {
  const ms = (value: number) => `${value.toFixed(value < 10 ? 2 : 0)} ms`;
  const rows = [
    ['', 'per second', 'median', 'p99', 'longest'],
    ...Object.entries(figures).map(([name, { perSecond, p50Ms, p99Ms, longestMs }]) => [
      name,
      String(perSecond),
      ...[p50Ms, p99Ms, longestMs].map(ms),
    ]),
  ];
  const line = ([name = '', ...cells]: readonly string[]) =>
    name.padEnd(4) + cells.map((cell) => cell.padStart(12)).join('');
  return rows.map(line).join('\n');
}
