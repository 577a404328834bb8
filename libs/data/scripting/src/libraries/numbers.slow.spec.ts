import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  decodeReply,
  itemsOf,
  newestRedis,
  OracleServer,
  RandomNumbers,
  withShortestDigits,
} from '@kiwi/redis-oracle';
import type { Subject } from '@kiwi/redis-oracle';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { needs } from '@kiwi/test-needs';
import { loadLua } from '../node/load-lua.ts';
import { echoingHost, plainCall } from '../testing/extreme-calls.ts';
import { ScriptVm } from '../vm/script-vm.ts';

const vm = new ScriptVm({ module: loadLua(), redisVersion: newestRedis.release });

const numbers = new RandomNumbers();
const { random } = numbers;
const doubles = [0, -0, Infinity, -Infinity, ...numbers.doubles()];
const integers = numbers.integers();
const numerals = [...numbers.decimals(330), ...numbers.hexadecimals(1100), ...integers.map(String)];

/** The bytes of a double, which reach a script without any conversion. */
const bytesOf = (value: number) => Buffer.from(Float64Array.of(value).buffer).toString('latin1');
const wordOf = (integer: bigint) =>
  Buffer.from(BigUint64Array.of(integer).buffer).toString('latin1');

type Sameness = (ours: string, theirs: string) => boolean;

const textsOf = (reply: string) =>
  itemsOf(decodeReply(reply)).map((item) => String((item as { value: unknown }).value));

function directive(conversions: string, precisionMax: number) {
  const flags = [...'-+ #0'].filter(() => random.chance(0.15)).join('');
  const width = random.chance(0.2) ? random.integer(1, 30) : '';
  const precision = random.chance(0.9) ? `.${random.integer(0, precisionMax)}` : '';
  return `%${flags}${width}${precision}${random.pick([...conversions])}`;
}

needs(describe, newestRedis.program)('scripts convert numbers as Redis and its C library', () => {
  let server: OracleServer;
  let redis: Subject;

  beforeAll(async () => {
    server = await OracleServer.start({}, newestRedis);
    redis = await server.connect(2);
  });
  afterAll(() => server.stop());

  /** The inputs `[x, y]` for which the two disagree. An error counts as one result. */
  async function differences(expression: string, inputs: string[][], isSame: Sameness = Object.is) {
    const source = `
      local function bytes(n) return n == n and struct.pack('d', n) or 'nan' end
      local function convert(x, y) ${expression} end
      local results = {}
      for i = 1, #ARGV, 2 do
        local ok, result = pcall(convert, ARGV[i], ARGV[i + 1])
        results[#results + 1] = ok and result or 'error'
      end
      return results`;
    const args = inputs.flatMap(([x = '', y = '']) => [x, y]);
    const reply = new ReplyEncoder();
    vm.run(vm.compile(source), { ...plainCall, host: echoingHost, args, budget: 1e9 }, reply);
    const ours = textsOf([reply.take()].flat().join(''));
    const theirs = textsOf(await redis.raw(['EVAL', source, '0', ...args]));
    expect([ours.length, theirs.length]).toEqual([inputs.length, inputs.length]);
    expect(theirs.some((text) => text !== 'error')).toBe(true);
    return inputs
      .map((input, i) => ({ input, ours: ours[i] ?? '', theirs: theirs[i] ?? '' }))
      .filter(({ ours, theirs }) => !isSame(ours, theirs))
      .slice(0, 5);
  }

  const ofDoubles = (expression: string, y = () => '', isSame?: Sameness) =>
    differences(
      `x = struct.unpack('d', x) ${expression}`,
      [...doubles, ...integers.map(Number)].map((one) => [bytesOf(one), y()]),
      isSame,
    );

  it.each([
    'return x',
    'return tostring(x)',
    `return x .. ''`,
    'return table.concat({x})',
    'return cjson.encode(x)',
    'return cjson.encode({[x] = 1})',
    'return cjson.encode({1, [x] = 1})',
    'return cmsgpack.pack(x)',
    'return cmsgpack.pack({[x] = 1})',
    'return bytes(cmsgpack.unpack(cmsgpack.pack(x)))',
    'return bit.tohex(x)',
  ])('%s', async (expression) => {
    expect(await ofDoubles(expression)).toEqual([]);
  });

  it.each([
    ['eE', 17],
    ['f', 17],
    ['gG', 17],
    ['efg', 99],
    ['di', 22],
    ['ouxX', 22],
  ])('string.format with %s, and a precision up to %i', async (conversions, precisionMax) => {
    const format = () => directive(conversions, precisionMax);
    // glibc writes `%#.5g` of 99999.9 as `1.e+05`, although the standard keeps the zeros.
    const isSame: Sameness = (ours, theirs) =>
      ours === theirs || (/1\.e/i.test(theirs) && Number(ours) === Number(theirs));
    expect(await ofDoubles('return y:format(x)', format, isSame)).toEqual([]);
  });

  it('cjson.encode with each precision', async () => {
    const expression = `cjson.encode_number_precision(y + 0) local text = cjson.encode(x)
      cjson.encode_number_precision(14) return text`;
    const precision = () => String(random.integer(1, 14));
    expect(await ofDoubles(`if x - x ~= 0 then return 0 end ${expression}`, precision)).toEqual([]);
  });

  it.each([...'bBhHiIlLTfd', 'i3', 'I7', 'I16'])('struct with %s', async (option) => {
    const format = () => random.pick(['<', '>']) + option;
    expect(await ofDoubles('return struct.pack(y, x)', format)).toEqual([]);
    const words = integers.map((one) => [wordOf(one).repeat(2), format()]);
    expect(await differences('return bytes((struct.unpack(y, x)))', words)).toEqual([]);
  });

  it('the arguments of commands', async () => {
    const isSame: Sameness = (ours, theirs) => ours === withShortestDigits(theirs);
    expect(await ofDoubles(`return redis.call('ECHO', x)`, undefined, isSame)).toEqual([]);
  });

  it.each(['tonumber(x)', 'x + 0', 'cjson.decode(x)'])('%s', async (expression) => {
    const texts = numerals.map((numeral) => [numeral]);
    expect(await differences(`return bytes(${expression})`, texts)).toEqual([]);
  });

  it('tonumber with a base', async () => {
    const texts = integers.map((one) => {
      const base = random.integer(2, 36);
      return [one.toString(base), String(base)];
    });
    expect(await differences('return bytes(tonumber(x, y + 0))', texts)).toEqual([]);
  });

  it('cmsgpack.unpack of each format', async () => {
    const sizes = [4, 8, 1, 2, 4, 8, 1, 2, 4, 8];
    const packed = integers.flatMap((one) =>
      sizes.map((size, i) => {
        const bytes = [...wordOf(one).slice(0, size)].reverse().join('');
        return [String.fromCharCode(0xca + i) + bytes];
      }),
    );
    const signed = packed.filter(([text = '']) => !/^\xcf[\x80-\xff]/.test(text));
    expect(await differences('return bytes(cmsgpack.unpack(x))', signed)).toEqual([]);
  });
});

it('cmsgpack.unpack keeps an unsigned integer from 2^63 on, which Redis makes negative', () => {
  const reply = new ReplyEncoder();
  const args = [`\xcf${'\xff'.repeat(8)}`];
  vm.run(vm.compile('return tostring(cmsgpack.unpack(ARGV[1]))'), { ...plainCall, args }, reply);
  expect(decodeReply(reply.take().toString())).toMatchObject({ value: '1.844674407371e+19' });
});
