import { expect, it } from '@jest/globals';
import { checkArity, CommandTable, containerOf, dataCommands, memoryUsage } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { SeededRandom } from '@kiwi/kernel/testing';
import { Keyspace } from '@kiwi/keyspace';
import { MemoryCheckpoint } from '@kiwi/keyspace/testing';
import { randomCommands } from '@kiwi/redis-oracle';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { areaCount, digestStep, startOf } from './digest/digest-step.ts';
import { Executor } from './executor.ts';
import { CallableCommands } from './scripts/callable-commands.ts';

// Whatever a script can call must answer alike on a member that never restarted, and on one that
// has other settings, serves reads, makes checkpoints and starts from them.

const memory = containerOf({ name: 'memory', group: 'server', since: '', summary: '' }, [
  memoryUsage,
]);
const table = new CommandTable([...dataCommands, memory]);
const callable = new CallableCommands(() => table);
const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const runs = Number(process.env['RUNS'] ?? 3);

class Member {
  readonly #checkpoint = new MemoryCheckpoint();
  keyspace = new Keyspace(1);
  #executor = new Executor(this.keyspace);

  /** The reply of a command in the log, or of a read of this member's client. */
  run(command: DataCommand, args: readonly string[], step: number, isLogged = true): string {
    const reply = new ReplyEncoder();
    if (isLogged) this.#executor.beginEntry(1_800_000_000_000 + step, step);
    else this.#executor.beginReads(null, step);
    this.#executor.runFor(command, args, 0, reply, isLogged);
    return [reply.take()].flat().join('');
  }

  /** The steps of a whole round, as members compare them. */
  digests(): string {
    const state = { keyspace: this.keyspace, scripts: null, users: { all: [] } };
    const steps = [digestStep(state, startOf(0))];
    for (const { next } of steps) if (next.area < areaCount) steps.push(digestStep(state, next));
    return JSON.stringify(steps);
  }

  save(): void {
    this.#checkpoint.write(this.keyspace.beginCut());
  }

  restart(random: SeededRandom): void {
    this.save();
    this.keyspace = new Keyspace(random.next() * 2 ** 32);
    this.#checkpoint.loadInto(this.keyspace);
    this.keyspace.trackAccess('frequency', { lfuLogFactor: 10, lfuDecayTimeMinutes: 1 }, () => 0);
    this.#executor = new Executor(this.keyspace);
  }
}

/** Commands that let one key of each type grow and shrink across all its representations. */
function resizing(random: SeededRandom): string[] {
  const of = <T>(...items: T[]): T => items[Math.floor(random.next() * items.length)] as T;
  const count = of(1, 1, 3, 20, 70, 130, 600, 1500);
  const from = of(0, 0, 0, 2, 15, 100, 500);
  const width = of(0, 0, 0, 6, 40, 300);
  const numbers = Array.from({ length: count }, (_, i) => String(from + i));
  const names = numbers.map((name) => name.padStart(width, 'x'));
  const pairs = (first: string[], second: string[]) =>
    first.flatMap((a, i) => [a, second[i] ?? '']);
  const key = of('', '2');
  const n = String(count);
  const [list, hash, set, zset, stream, text] = types.map((type) => `{t}${type}${key}`) as Six;
  return of(
    [of('RPUSH', 'LPUSH'), list, ...names],
    [of('RPOP', 'LPOP'), list, n],
    ['LTRIM', list, '0', n],
    ['LSET', list, n, 'x'.repeat(width)],
    ['LINSERT', list, 'BEFORE', names[0] as string, 'new'],
    ['HSET', hash, ...pairs(numbers, names)],
    ['HDEL', hash, ...numbers],
    ['HPEXPIRE', hash, of('5', '5000'), 'FIELDS', n, ...numbers],
    [of('SADD', 'SADD', 'SREM'), set, ...names],
    ['SPOP', set, n],
    ['ZADD', zset, ...pairs(numbers, names)],
    ['ZREM', zset, ...names],
    ['ZPOPMIN', zset, n],
    ['XADD', stream, '*', ...pairs(names, numbers)],
    ['XTRIM', stream, 'MAXLEN', of('~', '='), of('0', '2')],
    ['XGROUP', of('CREATE', 'SETID'), stream, 'g', '0'],
    ['XREADGROUP', 'GROUP', 'g', of('a', 'b'), 'COUNT', n, 'STREAMS', stream, '>'],
    ['XAUTOCLAIM', stream, 'g', 'c', '0', '0'],
    ['XGROUP', 'DELCONSUMER', stream, 'g', 'a'],
    [of('APPEND', 'SET'), text, names.join('')],
    ['SETRANGE', text, String(count * from), 'x'],
    ['PFADD', `{t}hll${key}`, ...names],
    ['COPY', ...[`{t}${of(...types)}`].flatMap((source) => [source, `${source}2`]), 'REPLACE'],
    [
      of('MSET', 'DEL'),
      ...pairs(
        numbers.map((name) => `{t}${name}`),
        numbers,
      ),
    ],
  );
}

type Six = [string, string, string, string, string, string];
const types = ['list', 'hash', 'set', 'zset', 'stream', 'text'];

/** Commands whose replies could tell how a value is held. */
function probesOf(key: string): string[][] {
  return [
    ['MEMORY', 'USAGE', key],
    ...['ENCODING', 'REFCOUNT'].map((what) => ['OBJECT', what, key]),
    ...['DUMP', 'HKEYS', 'SMEMBERS', 'PFCOUNT'].map((name) => [name, key]),
    ...['HSCAN', 'SSCAN', 'ZSCAN'].map((name) => [name, key, '0']),
    ...['HRANDFIELD', 'SRANDMEMBER', 'ZRANDMEMBER'].map((name) => [name, key, '3']),
    ['LINDEX', key, '100'],
    ['XINFO', 'STREAM', key, 'FULL'],
    ['SCAN', '0', 'COUNT', '50'],
    ['RANDOMKEY'],
  ];
}

/** The first command whose replies differ, or null. */
function firstDifference(seed: number): string | null {
  const random = new SeededRandom(seed);
  const steady = new Member();
  const restarting = new Member();
  const commands = randomCommands(seed, 100).flatMap((args) => [args, resizing(random)]);
  for (const [step, args] of commands.entries()) {
    const key = args.find((arg) => arg.startsWith('{t}')) ?? args[1] ?? '';
    for (const call of [args, ...probesOf(key)]) {
      const { data, isForbidden = true, isWrite } = callable.resolve(call) ?? {};
      if (!data || isForbidden || !checkArity(data, call.length)) continue;
      if (call !== args && !isWrite && random.next() < 0.1) restarting.run(data, call, step, false);
      const [expected, found] = [steady, restarting].map((one) => one.run(data, call, step));
      if (expected === found) continue;
      const replies = JSON.stringify([expected?.slice(0, 60), found?.slice(0, 60)]);
      return `seed ${seed}, step ${step}: ${call.join(' ').slice(0, 60)} gives ${replies}`;
    }
    for (const { keyspace } of [steady, restarting]) keyspace.expireDue(500);
    const chance = random.next();
    if (chance < 0.1) restarting.restart(random);
    else if (chance < 0.2) restarting.save();
    if (chance < 0.05 && steady.digests() !== restarting.digests()) {
      return `seed ${seed}, step ${step}: the digests differ`;
    }
  }
  return null;
}

it('a member that has restarted answers scripts like one that has not', () => {
  const seeds = Array.from({ length: runs }, (_, i) => firstSeed + i);
  expect(seeds.map(firstDifference).filter((one) => one !== null)).toEqual([]);
}, 3_600_000);
