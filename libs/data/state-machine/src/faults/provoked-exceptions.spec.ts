import { describe, expect, it } from '@jest/globals';
import { checkArity, CommandTable, dataCommands, logFeatures } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { serialize } from '@kiwi/rdb';
import { sealBytes } from '@kiwi/rdb/testing';
import { randomGroupCommands, stateOfKey } from '@kiwi/redis-oracle';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';

// An exception in a logged command stops every member, so no client may be able to provoke one.

const table = new CommandTable(dataCommands);
const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 12) }, (_, i) => firstSeed + i);

/** A member that a Redis replica follows, because the effects for it are more work. */
function start() {
  const keyspace = new Keyspace();
  const machine = new KiwiStateMachine({ keyspace, commands: table });
  machine.features.enable(logFeatures);
  machine.executor.beginEntry(1_800_000_000_000, 1);
  machine.prolongEffects('a'.repeat(40), 60_000);
  const run = (args: readonly string[]): string => {
    const command = table.resolve(args) as DataCommand | undefined;
    if (command?.handler === undefined || !checkArity(command, args.length)) return '';
    const reply = new ReplyEncoder();
    try {
      machine.executor.write(command, args, 0, reply);
    } catch (cause) {
      throw new Error(`${JSON.stringify(args).slice(0, 200)} throws`, { cause });
    }
    return [reply.take()].flat()[0]?.slice(0, 50) ?? '';
  };
  return { keyspace, run };
}

const oddArguments = [
  ...['', '\0', ' 1', '0', '-0', '-1', '1.5', '1e3', '0x', '*', '$', '>', '+', '-', '(', '['],
  ...[2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n), 2n ** 63n, 2n ** 64n - 1n].map(String),
  ...['nan', 'inf', '-inf', '(nan', '1e308', '1e-320', '1e999999999999', '0x1p99999'],
  ...['0-0', '(0-0', `${2n ** 64n - 1n}-*`, `${2n ** 64n - 1n}-${2n ** 64n - 1n}`],
  ...['#-1', `#${2n ** 63n - 1n}`, 'i64', 'u0', '__proto__', 'constructor', '9'.repeat(400)],
];

/** Their replies would be as long as a negative count says. */
const repeatsElements = /^(hrandfield|[sz]randmember)$/i;

describe('no exception comes from', () => {
  it('odd arguments', () => {
    const replies = seeds.flatMap((seed) => {
      const random = new SeededRandom(seed);
      const below = (end: number) => Math.floor(random.next() * end);
      const { run } = start();
      return randomGroupCommands(seed, 400).map((args) => {
        const isKept = args.length < 3 || below(3) === 0 || repeatsElements.test(args[0] as string);
        const odd = oddArguments[below(oddArguments.length)] as string;
        return run(isKept ? args : args.with(2 + below(args.length - 2), odd));
      });
    });
    expect(new Set(replies.map(([type]) => type)).size).toBeGreaterThan(4);
  }, 3_600_000);

  it('a damaged payload of RESTORE with a right checksum, or from the value that it gives', () => {
    let restored = 0;
    for (const seed of seeds) {
      const random = new SeededRandom(seed);
      const below = (end: number) => Math.floor(random.next() * end);
      const { keyspace, run } = start();
      const commands = randomGroupCommands(seed, 100);
      for (const args of commands) {
        run(args);
        const value = keyspace.databases[0]?.peek(args[1] ?? 'none');
        if (value === undefined) continue;
        const bytes = Buffer.from(serialize(value).slice(0, -10), 'latin1');
        bytes[below(bytes.length)] = [0, 1, 0x80, 0x81, 0xc3, 0xff, below(256)][below(7)] as number;
        const payload = sealBytes(bytes[0] as number, bytes.subarray(1), 11).toString('latin1');
        if (run(['RESTORE', args[1] as string, '0', payload, 'REPLACE']) !== '+OK\r\n') continue;
        restored++;
        stateOfKey(args[1] as string).forEach(run);
      }
      const checkpoint = new MemoryCheckpoint();
      checkpoint.write(keyspace.beginCut());
      checkpoint.loadInto(new Keyspace());
    }
    expect(restored).toBeGreaterThan(30);
  }, 3_600_000);

  it('more effects than a function can have arguments', () => {
    const { run } = start();
    const count = 35_000;
    const ids = Array.from({ length: count }, (_, i) => `1-${i}`);
    const fields = ['FIELDS', String(count)];
    for (const id of ids) run(['XADD', 's', id, 'f', 'v']);
    run(['XGROUP', 'CREATE', 's', 'g', '0']);
    const commands = [
      ['HSETEX', 'h', 'EX', '9', ...fields, ...ids.flatMap((id) => [id, 'v'])],
      ['HEXPIRE', 'h', '8', ...fields, ...ids],
      ['HGETEX', 'h', 'EX', '7', ...fields, ...ids],
      ['XREADGROUP', 'GROUP', 'g', 'a', 'STREAMS', 's', '>'],
      ['XCLAIM', 's', 'g', 'b', '0', ...ids, 'JUSTID'],
      ['XAUTOCLAIM', 's', 'g', 'c', '0', '0', 'COUNT', String(count), 'JUSTID'],
    ];
    // The arguments of this call fill most of the stack, so that fewer effects would overflow it.
    const replies = Reflect.apply(() => commands.map(run), null, Array(95_000)) as string[];
    expect(replies.map(([type]) => type).join('')).toBe(':*****');
  });
});

// In quadratic time, each of these would take hours.
it.each([
  'ZADD z #x m',
  'ZADD z 0x#x m',
  'ZCOUNT z #x 1',
  'XADD s # f v',
  'XADD s +# f v',
  'SCAN #',
])('%s is refused at once, with ten million digits for #', (line) => {
  const args = line.split(' ');
  const reply = start().run(args.map((arg) => arg.replace('#', '1'.repeat(10_000_000))));
  expect(reply).toMatch(/^-ERR (value is not|min or max|Invalid stream ID|invalid cursor)/);
});
