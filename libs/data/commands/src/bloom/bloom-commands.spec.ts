import { beforeEach, describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { dataCommands } from '../data-commands.ts';
import { CommandRunner } from '../testing/run.ts';

let runner: CommandRunner;
beforeEach(() => {
  runner = new CommandRunner(dataCommands);
  runner.keyspace.revision = revision.second;
});

const run = (line: string) => runner.run(...line.split(' '));
const raw = (protocol: 2 | 3, line: string) => runner.raw(protocol, ...line.split(' '));
const items = (count: number) => Array.from({ length: count }, (_, i) => `item${i}`).join(' ');
const bytes = (hex: string) => Buffer.from(hex, 'hex').toString('latin1');

function chunksOf(key: string): [iterator: number, data: string][] {
  const chunks: [number, string][] = [];
  for (let at = 0; ;) {
    const chunk = run(`BF.SCANDUMP ${key} ${at}`) as [number, string];
    [at] = chunk;
    if (at === 0) return chunks;
    chunks.push(chunk);
  }
}

describe('the commands of Bloom filters', () => {
  it('reply with integers in RESP2, and with booleans in RESP3', () => {
    expect(raw(2, 'BF.ADD f a')).toBe(':1\r\n');
    expect(raw(3, 'BF.ADD f a')).toBe('#f\r\n');
    expect(raw(3, 'BF.MADD f b a')).toBe('*2\r\n#t\r\n#f\r\n');
    expect(raw(2, 'BF.INSERT f ITEMS items b')).toBe('*2\r\n:1\r\n:0\r\n');
    expect(raw(2, 'BF.MEXISTS f a z')).toBe('*2\r\n:1\r\n:0\r\n');
    expect(raw(3, 'BF.EXISTS none a')).toBe('#f\r\n');
    expect([run('BF.CARD f'), run('BF.CARD none')]).toEqual([3, 0]);
  });

  it("describe a filter with Redis's defaults", () => {
    run('BF.ADD f a');
    expect(raw(2, 'BF.INFO f')).toBe(
      '*10\r\n+Capacity\r\n:100\r\n+Size\r\n:240\r\n+Number of filters\r\n:1\r\n' +
        '+Number of items inserted\r\n:1\r\n+Expansion rate\r\n:2\r\n',
    );
    expect(raw(2, 'BF.INFO f capacity')).toBe('*1\r\n:100\r\n');
    expect(raw(3, 'BF.INFO f ITEMS')).toBe('%1\r\n+Number of items inserted\r\n:1\r\n');
    expect(raw(2, 'BF.INFO f ERROR')).toBe('$4\r\n0.01\r\n');
    expect(run('BF.DEBUG f')).toEqual([
      'size:1',
      'bytes:144 bits:1152 hashes:8 hashwidth:64 capacity:100 size:1 ratio:0.005',
    ]);
  });

  it('scale by the expansion, or stop at the first item that does not fit', () => {
    run(`BF.INSERT f CAPACITY 2 ERROR 0.001 EXPANSION 3 ITEMS ${items(9)}`);
    expect([run('BF.INFO f CAPACITY'), run('BF.INFO f FILTERS')]).toEqual([[26], [3]]);
    run('BF.RESERVE fixed 0.001 2 NONSCALING');
    const full = '-ERR non scaling filter is full\r\n';
    expect(raw(2, 'BF.MADD fixed a b a c d')).toBe(`*4\r\n:1\r\n:1\r\n:0\r\n${full}`);
    expect(raw(2, 'BF.ADD fixed c')).toBe(full);
    expect(run('BF.INFO fixed EXPANSION')).toEqual([null]);
    run('BF.RESERVE steep 0.01 20000 EXPANSION 32768');
    expect(raw(2, `BF.MADD steep ${items(20_200)}`)).toMatch(/-ERR problem inserting [^\n]*\n$/);
    expect(run('BF.CARD steep')).toBe(20_000);
  });

  it("accept Valkey's options", () => {
    expect(run(`BF.INSERT f TIGHTENING 0.5 SEED ${'s'.repeat(32)} ITEMS`)).toEqual([]);
    const most = run('BF.INFO f MAXSCALEDCAPACITY') as number;
    expect(run(`BF.INSERT g VALIDATESCALETO ${most}`)).toEqual([]);
    expect(raw(2, `BF.INSERT h VALIDATESCALETO ${most + 1}`)).toMatch(/exceed memory limit/);
    expect(run('EXISTS f g h')).toBe(2);
  });

  it.each([
    ['BF.RESERVE k x 1', 'ERR bad error rate'],
    ['BF.RESERVE k 1 1', 'ERR error rate must be in the range (0.000000, 1.000000)'],
    ['BF.RESERVE k 0.1 1.5', 'ERR bad capacity'],
    ['BF.RESERVE k 0.1 0', 'ERR capacity must be in the range [1, 1073741824]'],
    ['BF.RESERVE k 0.1 1 EXPANSION', 'ERR no expansion'],
    ['BF.RESERVE k 0.1 1 EXPANSION x', 'ERR bad expansion'],
    ['BF.RESERVE k 0.1 1 EXPANSION -1', 'ERR expansion must be in the range [0, 32768]'],
    ['BF.RESERVE k 0.1 1 NONSCALING EXPANSION 2', 'Nonscaling filters cannot expand'],
    ['BF.RESERVE k 0.01 1000000000', 'ERR Insufficient memory to create filter'],
    ['BF.RESERVE filter 0.1 1', 'ERR item exists'],
    ['BF.INSERT k NOCREATE ITEMS a', 'ERR not found'],
    ['BF.INSERT k ERROR 0 ITEMS a', 'Bad error rate'],
    ['BF.INSERT k CAPACITY 0 ITEMS a', 'Bad capacity'],
    ['BF.INSERT k WHAT ITEMS a', 'Unknown argument received'],
    ['BF.INSERT k CAPACITY 5 ITEMS', "ERR wrong number of arguments for 'bf.insert' command"],
    ['BF.INFO k', 'ERR not found'],
    ['BF.INFO filter WHAT', 'Invalid information value'],
    ['BF.SCANDUMP filter x', 'Second argument must be numeric'],
    ['BF.LOADCHUNK k 1 short', 'ERR received bad data'],
    ['BF.LOADCHUNK k 9 12345678', 'ERR not found'],
    ['BF.LOADCHUNK filter 900 12345678', 'ERR invalid offset - no link found'],
    ['BF.LOADCHUNK filter 146 12345678', 'ERR invalid chunk - Too big for current filter'],
    ...['ADD text a', 'EXISTS text a', 'CARD text', 'RESERVE text 0.1 1'].map((call) => [
      `BF.${call}`,
      'WRONGTYPE',
    ]),
  ])('refuse %s', (line, error) => {
    run('BF.ADD filter a');
    run('SET text a');
    const { changes } = runner.keyspace;
    expect(raw(2, line)).toContain(`-${error}`);
    expect(runner.keyspace.changes).toBe(changes);
  });

  it('copy a filter in chunks', () => {
    run(`BF.INSERT f CAPACITY 1000 EXPANSION 1000 ITEMS ${items(1500)}`);
    const chunks = chunksOf('f');
    expect(chunks).toHaveLength(4);
    for (const [at, data] of chunks) runner.run('BF.LOADCHUNK', 'g', String(at), data);
    expect(run('DUMP g') === run('DUMP f')).toBe(true);
  });

  it('set the bits that Redis sets, and write its format', () => {
    run('BF.INSERT f CAPACITY 50 ERROR 0.05 EXPANSION 3 ITEMS a b c');
    const [, [, bits] = []] = chunksOf('f');
    const positions = [...(bits ?? '')].flatMap((byte, at) =>
      [0, 1, 2, 3, 4, 5, 6, 7].flatMap((bit) =>
        (byte.charCodeAt(0) >> bit) & 1 ? [8 * at + bit] : [],
      ),
    );
    expect(positions).toEqual([
      4, 48, 61, 78, 85, 105, 110, 111, 155, 172, 218, 223, 266, 281, 325, 351, 356,
    ]);
    expect(run('DUMP f')).toContain(bytes('07813016e5a289bef80402030201020502030232'));
  });

  it('load a changed header as a working filter, or refuse it', () => {
    run(`BF.INSERT f CAPACITY 2 ITEMS ${items(3)}`);
    const header = chunksOf('f')[0]?.[1] ?? '';
    for (let at = 0; at < header.length; at++) {
      for (const byte of ['\x00', '\x7f', '\xff']) {
        run('DEL g');
        const changed = header.slice(0, at) + byte + header.slice(at + 1);
        const reply = runner.raw(2, 'BF.LOADCHUNK', 'g', '1', changed);
        if (reply !== '+OK\r\n') expect(reply).toBe('-ERR received bad data\r\n');
        else if (run('BF.ADD g new') === true) expect(run('BF.EXISTS g new')).toBe(true);
      }
    }
  });
});
