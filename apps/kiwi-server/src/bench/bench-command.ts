import { transferError } from '@kiwi/kernel';
import { encodeCommand } from '@kiwi/resp-protocol';
import { kiwiAddress, nodeOptions, nodeOptionsHelp } from '../transfer/kiwi-address.ts';
import { parseOptions } from '../transfer/parse-options.ts';
import { LoadConnection } from './load-connection.ts';
import { measureLoad } from './measure-load.ts';
import type { LoadFigures } from './measure-load.ts';

const help = `Usage: kiwi bench [options]

Measures how quickly a running Kiwi answers SET and GET. It writes keys that begin with
"kiwi:bench:" and deletes them at the end. The cluster's other clients feel the load.

Options:
${nodeOptionsHelp}
  --seconds N           duration of each command's measurement (5)
  --clients N           connections (50)
  --pipeline N          commands that a client sends at once (1)
  --value-bytes N       length of the values (100)
  --json                print JSON for programs
  --help                print this text

The password comes from the variable REDISCLI_AUTH.
`;

const keyCount = 10_000;
/** Bounds for the options, so that a typing error does not exhaust the machine. */
const limits = {
  seconds: 3600,
  clients: 10_000,
  pipeline: 10_000,
  'value-bytes': 64 * 1024 * 1024,
} as const;

/** Executes `kiwi bench`. */
export async function benchCommand(argv: readonly string[]): Promise<void> {
  const { values } = optionsOf(argv);
  if (values.help === true) {
    process.stdout.write(help);
    return;
  }
  const number = (name: keyof typeof limits): number => {
    const value = Number(values[name]);
    if (Number.isInteger(value) && value >= 1 && value <= limits[name]) return value;
    throw transferError(`--${name} ${values[name]}: must be an integer from 1 to ${limits[name]}`);
  };
  const [seconds, pipeline] = [number('seconds'), number('pipeline')];
  const value = 'x'.repeat(number('value-bytes'));
  const named = await kiwiAddress(values);
  const password = named.password ?? process.env['REDISCLI_AUTH'] ?? null;
  const connections = await Promise.all(
    Array.from({ length: number('clients') }, () => LoadConnection.open({ ...named, password })),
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
  process.stdout.write(
    values.json === true ? `${JSON.stringify(figures, null, 2)}\n` : table(figures),
  );
}

/** One row for each command. */
function table(figures: Readonly<Record<string, LoadFigures>>): string {
  const ms = (value: number) => `${value.toFixed(value < 10 ? 2 : 0)} ms`;
  const rows = [
    ['', 'per second', 'median', 'p99', 'longest'],
    ...Object.entries(figures).map(([name, { perSecond, p50Ms, p99Ms, longestMs }]) => [
      ...[name, String(perSecond)],
      ...[p50Ms, p99Ms, longestMs].map(ms),
    ]),
  ];
  const line = ([name = '', ...cells]: readonly string[]) =>
    name.padEnd(4) + cells.map((cell) => cell.padStart(12)).join('');
  return `${rows.map(line).join('\n')}\n`;
}

function optionsOf(argv: readonly string[]) {
  return parseOptions('bench', {
    args: [...argv],
    options: {
      ...nodeOptions,
      seconds: { type: 'string', default: '5' },
      clients: { type: 'string', default: '50' },
      pipeline: { type: 'string', default: '1' },
      'value-bytes': { type: 'string', default: '100' },
      json: { type: 'boolean' },
      help: { type: 'boolean', short: 'h' },
    },
  });
}
