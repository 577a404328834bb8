import { describe, expect, it } from '@jest/globals';
import { RdbFileWriter, writeFunctionPayload } from '@kiwi/rdb';
import { encodeCommand } from '@kiwi/resp-protocol';
import { CommandReplay } from './command-replay.ts';

function fileOf(...lines: readonly string[]): Buffer {
  return Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));
}

/** Replays files in pieces of this size. */
function replayOf(files: readonly Buffer[], pieceBytes = 1e9): CommandReplay {
  const replay = new CommandReplay();
  files.forEach((file, i) => {
    for (let at = 0; at < file.length; at += pieceBytes) {
      replay.feed(file.subarray(at, at + pieceBytes), `file ${i}`);
    }
    replay.endFile(`file ${i}`, i === files.length - 1);
  });
  return replay;
}

function textAt(replay: CommandReplay, key: string, database = 0): unknown {
  return replay.keyspace.databases[database]?.peek(key);
}

describe('An append-only file', () => {
  it('keeps a key beyond its deadline until the file deletes it', () => {
    const replay = replayOf([
      fileOf('SET a 1', 'PEXPIREAT a 1000', 'INCR a', 'PERSIST a', 'SET b 1 PXAT 1000', 'DEL b'),
    ]);
    expect([textAt(replay, 'a'), textAt(replay, 'b')]).toEqual([2, undefined]);
    expect(replay.keyspace.databases[0]?.deadline('a')).toBeNull();
  });

  it.each([1, 10, 1e9])('may begin with an RDB file, in pieces of %d bytes', (pieceBytes) => {
    const writer = new RdbFileWriter();
    writer.key(2, 'a', 5, null);
    writer.function('#!lua name=one\n');
    const start = Buffer.concat([writer.take(), writer.end()]);
    const file = Buffer.concat([start, fileOf('SELECT 2', 'INCR a', 'FUNCTION DELETE one')]);
    const replay = replayOf([file, fileOf('SELECT 2', 'INCR a')], pieceBytes);
    expect(textAt(replay, 'a', 2)).toBe(7);
    expect(replay.functions.size).toBe(0);
  });

  it('counts only complete transactions at its end, and refuses others elsewhere', () => {
    const cut = fileOf('SET a 1', 'MULTI', 'SET a 2');
    expect(textAt(replayOf([cut]), 'a')).toBe(1);
    expect(() => replayOf([cut, fileOf('SET b 1')])).toThrow(
      'file 0 is incomplete: it ends within a transaction',
    );
  });

  it('is refused if a file before the last ends within a command, and else says so', () => {
    const whole = fileOf('SET a 1');
    for (let length = 1; length < whole.length; length++) {
      const cut = Buffer.concat([whole, whole.subarray(0, length)]);
      expect(() => replayOf([cut, whole])).toThrow(
        'file 0 is incomplete: it ends within a command',
      );
      expect(replayOf([cut]).leftOut).toEqual([
        { kind: 'note', text: 'file 0 ends within a command, which is left out.' },
      ]);
    }
  });

  it('has conditional writes of newer servers only if they took effect', () => {
    expect(textAt(replayOf([fileOf('SET s v', 'SET s w IFEQ v')]), 's')).toBe('w');
  });

  it('counts a time to live from now', () => {
    const { keyspace } = replayOf([fileOf('SETEX a 100 v')]);
    expect(keyspace.databases[0]?.deadline('a')).toBeGreaterThan(Date.now());
  });

  it('may restore values and functions of a newer server', () => {
    // DUMP of the string `v` in Redis 8.8.
    const payload = Buffer.from('0001760e00e35316cd4a0b9ebf', 'hex').toString('latin1');
    const libraries = writeFunctionPayload(['#!lua name=two\n']);
    const replay = replayOf([
      fileOf('FUNCTION LOAD #!lua\tname=one'),
      encodeCommand(['RESTORE', 'k', '0', payload]),
      encodeCommand(['FUNCTION', 'RESTORE', libraries, 'FLUSH']),
    ]);
    expect([textAt(replay, 'k'), ...replay.functions.keys()]).toEqual(['v', 'two']);
  });

  it('is refused at a command that fails, by its name', () => {
    expect(() => replayOf([fileOf('SET a 1', 'ZUNIONSTORE k 1 z AGGREGATE COUNT')])).toThrow(
      'file 0: at byte 27: the command ZUNIONSTORE k failed here: ERR syntax error. Import an RDB',
    );
  });

  it('is refused at the byte of an unknown command', () => {
    expect(() => replayOf([fileOf('SET a 1', 'JSON.SET a $ 1')])).toThrow(
      'file 0: at byte 27: the command JSON.SET a is unknown here',
    );
  });
});
