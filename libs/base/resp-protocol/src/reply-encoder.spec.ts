import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ReplyEncoder } from './reply-encoder.ts';

function encoded(write: (reply: ReplyEncoder) => void, protocol: 2 | 3 = 2): string {
  const reply = new ReplyEncoder();
  reply.protocol = protocol;
  write(reply);
  const { length } = reply;
  const text = [reply.take()].flat().join('');
  expect(text).toHaveLength(length);
  return text;
}

describe('ReplyEncoder', () => {
  it.each<[string, (reply: ReplyEncoder) => void, string, string]>([
    ['ok', (r) => r.ok(), '+OK\r\n', '+OK\r\n'],
    ['simple', (r) => r.simple('PONG'), '+PONG\r\n', '+PONG\r\n'],
    ['error', (r) => r.error('ERR no'), '-ERR no\r\n', '-ERR no\r\n'],
    ['integer', (r) => r.integer(42), ':42\r\n', ':42\r\n'],
    ['negative integer', (r) => r.integer(-1), ':-1\r\n', ':-1\r\n'],
    ['large integer', (r) => r.integer(123456789), ':123456789\r\n', ':123456789\r\n'],
    [
      'bigint',
      (r) => r.integer(-(2n ** 63n)),
      ':-9223372036854775808\r\n',
      ':-9223372036854775808\r\n',
    ],
    ['bulk', (r) => r.bulk('a\r\nb'), '$4\r\na\r\nb\r\n', '$4\r\na\r\nb\r\n'],
    ['empty bulk', (r) => r.bulk(''), '$0\r\n\r\n', '$0\r\n\r\n'],
    ['present bulkOrNull', (r) => r.bulkOrNull(''), '$0\r\n\r\n', '$0\r\n\r\n'],
    ['null bulkOrNull', (r) => r.bulkOrNull(null), '$-1\r\n', '_\r\n'],
    ['undefined bulkOrNull', (r) => r.bulkOrNull(undefined), '$-1\r\n', '_\r\n'],
    ['null', (r) => r.null(), '$-1\r\n', '_\r\n'],
    ['null array', (r) => r.nullArray(), '*-1\r\n', '_\r\n'],
    ['array', (r) => r.array(2), '*2\r\n', '*2\r\n'],
    ['large array', (r) => r.array(100000), '*100000\r\n', '*100000\r\n'],
    ['map', (r) => r.map(2), '*4\r\n', '%2\r\n'],
    ['set', (r) => r.set(2), '*2\r\n', '~2\r\n'],
    ['push', (r) => r.push(3), '*3\r\n', '>3\r\n'],
    ['double', (r) => r.double('-inf'), '$4\r\n-inf\r\n', ',-inf\r\n'],
    ['true', (r) => r.boolean(true), ':1\r\n', '#t\r\n'],
    ['false', (r) => r.boolean(false), ':0\r\n', '#f\r\n'],
    ['big number', (r) => r.bigNumber('123'), '$3\r\n123\r\n', '(123\r\n'],
    ['verbatim', (r) => r.verbatim('txt', 'hi'), '$2\r\nhi\r\n', '=6\r\ntxt:hi\r\n'],
  ])('writes %s as each protocol has it', (_, write, resp2, resp3) => {
    expect(encoded(write, 2)).toBe(resp2);
    expect(encoded(write, 3)).toBe(resp3);
  });

  it('turns line ends in errors into spaces, so that no client can forge a reply', () => {
    expect(encoded((r) => r.error('ERR unknown command `a\r\n+OK\n`'))).toBe(
      '-ERR unknown command `a  +OK `\r\n',
    );
  });

  it('appends text encoded elsewhere unchanged', () => {
    expect(encoded((r) => r.raw('>1\r\n+x\r\n'))).toBe('>1\r\n+x\r\n');
  });

  it('starts over after take and after discard', () => {
    const reply = new ReplyEncoder();
    reply.ok();
    expect(reply.take()).toBe('+OK\r\n');
    expect(reply.take()).toBe('');
    reply.bulk('v'.repeat(2_000_000));
    reply.discard();
    expect(reply.length).toBe(0);
    reply.null();
    expect(reply.take()).toBe('$-1\r\n');
  });

  it('hands over a large value without copying it into a longer string', () => {
    const reply = new ReplyEncoder();
    const value = 'v'.repeat(400_000);
    reply.ok();
    reply.bulk(value);
    reply.ok();
    expect(reply.take()).toEqual(['+OK\r\n$400000\r\n', value, '\r\n+OK\r\n']);
  });

  it('can hold more than a JavaScript string', () => {
    const reply = new ReplyEncoder();
    const value = 'v'.repeat(50_000_000);
    for (let i = 0; i < 12; i++) reply.bulk(value);
    for (let i = 0; i < 3000; i++) reply.bulk(value.slice(0, 1000));
    const chunks = reply.take();
    expect(Array.isArray(chunks)).toBe(true);
    const sum = [chunks].flat().reduce((bytes, chunk) => bytes + chunk.length, 0);
    expect(sum).toBe(
      12 * (50_000_000 + '$50000000\r\n\r\n'.length) + 3000 * (1000 + '$1000\r\n\r\n'.length),
    );
  });
});

describe('mark and rewind', () => {
  it('drop everything written since the mark', () => {
    const text = encoded((reply) => {
      reply.ok();
      const mark = reply.mark();
      reply.array(2);
      reply.bulk('half');
      reply.rewind(mark);
      reply.error('ERR no');
    });
    expect(text).toBe('+OK\r\n-ERR no\r\n');
  });

  it('do not change the text if nothing was written', () => {
    const reply = new ReplyEncoder();
    reply.ok();
    reply.rewind(reply.mark());
    expect(reply.take()).toBe('+OK\r\n');
  });

  it('reach back over chunks', () => {
    const text = encoded((reply) => {
      reply.ok();
      const mark = reply.mark();
      reply.bulk('v'.repeat(400_000));
      for (let i = 0; i < 30; i++) reply.bulk('w'.repeat(100_000));
      reply.mark();
      reply.rewind(mark);
      reply.integer(7);
    });
    expect(text).toBe('+OK\r\n:7\r\n');
  });

  it('can be nested, and always truncate to the mark', async () => {
    const piece = fc.constantFrom(
      '',
      'a',
      'bc'.repeat(50),
      'd'.repeat(300_000),
      'e'.repeat(600_000),
    );
    const step = fc.oneof(
      fc.record({ do: fc.constant('write' as const), text: piece }),
      fc.record({ do: fc.constant('mark' as const) }),
      fc.record({ do: fc.constant('rewind' as const) }),
    );
    let rewinds = 0;
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
        const reply = new ReplyEncoder();
        let model = '';
        const marks: number[] = [];
        for (const action of steps) {
          if (action.do === 'write') {
            reply.bulk(action.text);
            model += `$${action.text.length}\r\n${action.text}\r\n`;
          } else if (action.do === 'mark') {
            marks.push(reply.mark());
            expect(marks.at(-1)).toBe(model.length);
          } else if (marks.length > 0) {
            const mark = marks.pop() as number;
            reply.rewind(mark);
            model = model.slice(0, mark);
            rewinds++;
          }
          expect(reply.length).toBe(model.length);
        }
        expect([reply.take()].flat().join('') === model).toBe(true);
      }),
    );
    expect(rewinds).toBeGreaterThan(20);
  });
});

describe('replies without strings', () => {
  it('give the same bytes as their strings, at any length and alignment', () => {
    const source = Buffer.from(new SharedArrayBuffer(300_010), 3);
    source.forEach((_, i) => (source[i] = i * 7));
    const view = new DataView(source.buffer, 3);
    for (const length of [...new Array(1100).keys(), 300_000]) {
      const from = length % 7;
      const to = (length % 7) + length;
      expect(encoded((reply) => reply.bulkBytes(view, from, to))).toBe(
        `$${length}\r\n${source.toString('latin1', from, to)}\r\n`,
      );
    }
  });

  it('print every safe integer', async () => {
    const powers = Array.from({ length: 16 }, (_, digits) => 10 ** digits);
    const edges = [...powers, 2 ** 31, 2 ** 53 - 1].flatMap((n) => [n, n - 1, -n, 1 - n]);
    for (const n of [-0, ...edges, ...(await fc.sample(fc.maxSafeInteger(), { numRuns: 500 }))]) {
      const asBulk = `$${String(n).length}\r\n${n}\r\n`;
      expect(encoded((reply) => reply.integer(n))).toBe(`:${n}\r\n`);
      expect(encoded((reply) => reply.bulkInteger(n))).toBe(asBulk);
      expect(encoded((reply) => reply.integerDouble(n), 2)).toBe(asBulk);
      expect(encoded((reply) => reply.integerDouble(n), 3)).toBe(`,${n}\r\n`);
    }
  });
});

describe('pooled buffers', () => {
  it('never mix the output of connections, however much their outlets accept', async () => {
    const step = fc.tuple(fc.nat(2), fc.nat(5000), fc.option(fc.nat(8000), { freq: 2 }));
    await fc.assert(
      fc.property(fc.array(step, { minLength: 30 }), (steps) => {
        const clients = [0, 1, 2].map(() => ({ reply: new ReplyEncoder(), pending: '' }));
        for (const [i, [number, length, accepted]] of steps.entries()) {
          const client = clients[number] as (typeof clients)[0];
          const value = ''.padEnd(length, `${i} `);
          client.reply.bulk(value);
          client.pending += `$${length}\r\n${value}\r\n`;
          if (accepted === null) continue;
          let sent = '';
          const rest = client.reply.take({
            tryWrite: (bytes, end) =>
              (sent = bytes.toString('latin1', 0, Math.min(end, accepted))).length,
          });
          expect([sent, rest].flat().join('')).toBe(client.pending);
          client.pending = '';
        }
      }),
    );
  });

  it('show no earlier content after a rewind to an outdated mark', () => {
    const reply = new ReplyEncoder();
    reply.bulk('a secret of another client');
    const mark = reply.mark();
    reply.take();
    reply.ok();
    reply.rewind(mark);
    expect(reply.take()).toBe('+OK\r\n');
  });
});

it('checks a limit after each mebibyte and before each large value, as old logs require', () => {
  const reply = new ReplyEncoder();
  const lengths: number[] = [];
  reply.limit = { check: (length) => void lengths.push(length) };
  for (let i = 0; i < 25; i++) reply.bulk('v'.repeat(100_000));
  for (let i = 0; i < 2; i++) reply.bulk('v'.repeat(300_000));
  expect(lengths).toEqual([0, 1_100_121, 2_200_242, 2_800_284]);
});
