import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { newestRedis, OracleServer } from '@kiwi/redis-recording';
import type { Subject } from '@kiwi/redis-recording';
import { needs } from '@kiwi/test-needs';
import { decodeReply, withShortestDigits } from './compare.ts';
import { RandomNumbers } from './grammar/random-numbers.ts';
import { HandlerSubject } from './handler-subject.ts';

const numbers = new RandomNumbers();
const { random } = numbers;
const doubles = numbers.doubles().map(String);
const integers = numbers.integers().map(String);
/** As Redis 7.2, Kiwi refuses most decimals that a double cannot hold; see `differences.ts`. */
const numerals = [...doubles, ...numbers.decimals(307), ...integers];
/** Kiwi refuses smaller ones that have many digits; see `differences.ts`. */
const hexadecimals = numbers.hexadecimals(990);
/** A sample of the range of a long double, whose texts have thousands of digits. */
const extended = [...numbers.decimals(5000), ...numbers.hexadecimals(16_500)].filter(() =>
  random.chance(0.004),
);

const textOf = (reply: string) => (decodeReply(reply) as { value: string }).value;
const shortest = (reply: string) =>
  reply.replaceAll(/\$\d+\r\n(.*)/g, (_, text) => withShortestDigits(text));

needs(describe, newestRedis.program)('commands convert numbers as Redis', () => {
  let server: OracleServer;
  let redis: Subject;

  beforeAll(async () => {
    server = await OracleServer.start({}, newestRedis);
    redis = await server.connect(2);
  });
  afterAll(() => server.stop());

  /** Runs the calls of each case on an empty key `k`. */
  async function differences(cases: string[][], comparable = (reply: string) => reply) {
    const kiwi = new HandlerSubject(dataCommands, 2, Date.now);
    const calls = cases.flatMap((lines) => ['UNLINK k', ...lines]);
    await redis.raw(['FLUSHALL']);
    const [ours = [], theirs = []] = await Promise.all(
      [kiwi, redis].map((one) => Promise.all(calls.map((call) => one.raw(call.split(' '))))),
    );
    expect(theirs.filter((reply) => !reply.startsWith('-')).length).toBeGreaterThan(cases.length);
    return calls
      .map((call, i) => ({
        after: calls[i - 1],
        call,
        ours: ours[i] ?? '',
        theirs: theirs[i] ?? '',
      }))
      .filter(({ ours, theirs }) => ours !== theirs && comparable(ours) !== comparable(theirs))
      .slice(0, 5);
  }

  it.each([
    ['decimal', numerals],
    ['hexadecimal', hexadecimals],
  ])('%s scores, their bounds and weights', async (_, texts) => {
    const cases = texts.map((text) => [
      `ZADD k ${text} m`,
      'ZSCORE k m',
      `ZCOUNT k ${text} ${text}`,
      `ZINCRBY k ${random.pick(doubles)} m`,
      `ZUNION 1 k WEIGHTS ${text} WITHSCORES`,
    ]);
    expect(await differences(cases, shortest)).toEqual([]);
  });

  it('the elements of SORT', async () => {
    const cases = numerals.map((text, i) => [
      `RPUSH k ${text} ${numerals.at(i - 2)} ${random.pick(numerals)}`,
      'SORT k',
    ]);
    expect(await differences(cases)).toEqual([]);
  });

  it('float increments', async () => {
    const texts = [...numerals, ...hexadecimals].filter(() => random.chance(0.3));
    const cases = [...texts, ...extended].map((text, i, all) => {
      const command = random.pick(['INCRBYFLOAT k', 'HINCRBYFLOAT k f', 'INCREX k BYFLOAT']);
      return [`${command} ${text}`, `${command} ${all.at(i - 1)}`];
    });
    expect(await differences(cases)).toEqual([]);
  });

  it('integers, in strings, hashes, sets, bit fields and stream ids', async () => {
    const cases = integers.flatMap((text) => [
      [`SET k ${text}`, `INCRBY k ${random.pick(integers)}`, `DECRBY k ${text}`, 'GET k'],
      [`HINCRBY k f ${text}`, `HINCRBY k f ${random.pick(integers)}`],
      [`SADD k ${text}`, 'SMEMBERS k'],
      [`BITFIELD k SET i64 0 ${text} INCRBY i64 0 ${random.pick(integers)} GET u63 1`],
      [`XADD k ${text}-${random.pick(integers)} f ${text}`, 'XRANGE k - +'],
    ]);
    expect(await differences(cases)).toEqual([]);
  });

  it('coordinates and distances', async () => {
    const degrees = (max: number) => random.between(-max, max) / 10 ** random.pick([0, 0, 1, 3, 6]);
    const cases = Array.from({ length: 500 }, () => [
      `GEOADD k ${degrees(180)} ${degrees(85)} a ${degrees(180)} ${degrees(85)} b`,
      'GEOPOS k a b',
      `GEODIST k a b ${random.pick(['m', 'km', 'ft', 'mi'])}`,
      `GEOADD k ${random.pick(doubles)} 90 c`,
    ]);
    // Kiwi writes 17 decimals, as Redis 7.2 does.
    const rounded = (reply: string) =>
      reply.replaceAll(/\$\d+\r\n([\d.e-]{10,})/g, (_, text) => Number(text).toFixed(17));
    expect(await differences(cases, rounded)).toEqual([]);
  });

  /** No server with JSON is at hand, so C writes and reads the numbers in a script. */
  async function inC(format: string, texts: string[]) {
    const source = `for i, x in ipairs(ARGV) do ARGV[i] = KEYS[1]:format(x) end
      return table.concat(ARGV, ',')`;
    return textOf(await redis.raw(['EVAL', source, '1', format, ...texts])).split(',');
  }

  it('the floats of JSON, also through a payload of RDB', async () => {
    const kiwi = new HandlerSubject(dataCommands, 2, Date.now);
    const valueOf = async (...call: string[]) => textOf(await kiwi.raw(call));
    const texts = [...(await inC('%.16e', doubles)), ...numbers.decimals(305)];
    await kiwi.raw(['JSON.SET', 'k', '$', `[${texts.join()}]`]);
    await kiwi.raw(['RESTORE', 'copy', '0', await valueOf('DUMP', 'k')]);
    for (const key of ['k', 'copy']) {
      const written = (await valueOf('JSON.GET', key)).slice(1, -1).split(',');
      expect(await inC('%.17g', written)).toEqual(await inC('%.17g', texts));
    }
  });

  it.each([
    ['FP16', Math.f16round],
    ['FP32', Math.fround],
  ])('the floats of JSON as %s', async (type, round) => {
    const kiwi = new HandlerSubject(dataCommands, 2, Date.now);
    const values = doubles.map(Number).filter((one) => Number.isFinite(round(one)));
    const array = `[${values.map((one) => one.toExponential()).join()}]`;
    await kiwi.raw(['JSON.SET', 'k', '$', array, 'FPHA', type]);
    const shown = JSON.parse(textOf(await kiwi.raw(['JSON.GET', 'k']))) as number[];
    expect(shown.map((one) => round(one))).toEqual(values.map((one) => round(one)));
  });

  it('the error rates of Bloom filters', async () => {
    const kiwi = new HandlerSubject(dataCommands, 2, Date.now);
    const rates = doubles.filter((text) => Number(text) > 1e-300 && Number(text) <= 0.25);
    rates.push(String(2 ** -10));
    const shown = [];
    for (const rate of rates) {
      await kiwi.raw(['BF.RESERVE', rate, rate, '1', 'NONSCALING']);
      shown.push(/ratio:(.*)/.exec(await kiwi.raw(['BF.DEBUG', rate]))?.[1]);
    }
    expect(shown).toEqual(await inC('%g', rates));
  });

  // Small collections are packed, and large ones are not.
  it.each([50, 10_000])('the payloads of RDB, with %i numbers each', async (size) => {
    const kiwi = new HandlerSubject(dataCommands, 2, Date.now);
    const parts = (texts: string[]) => [
      ...Map.groupBy(texts, (_, i) => Math.floor(i / size)).values(),
    ];
    const scored = (part: string[]) => part.flatMap((score, i) => [score, `m${i}`]);
    const cases = [
      ...parts(doubles).map((part) => [
        ['ZADD', 'k', ...scored(part)],
        ['ZRANGE', 'k', '0', '-1', 'WITHSCORES'],
      ]),
      ...parts(integers).flatMap((part) => [
        [
          ['RPUSH', 'k', ...part],
          ['LRANGE', 'k', '0', '-1'],
        ],
        [
          ['SADD', 'k', ...part],
          ['SORT', 'k', 'ALPHA'],
        ],
      ]),
    ];
    const directions = [
      [kiwi, redis],
      [redis, kiwi],
    ] as const;
    for (const [write = [], read = []] of cases) {
      for (const [from, to] of directions) {
        await from.raw(['DEL', 'k']);
        await from.raw(write);
        const expected = shortest(await from.raw(read));
        const payload = textOf(await from.raw(['DUMP', 'k']));
        expect(await to.raw(['RESTORE', 'k', '0', payload, 'REPLACE'])).toBe('+OK\r\n');
        expect(shortest(await to.raw(read))).toBe(expected);
      }
    }
  });
});
