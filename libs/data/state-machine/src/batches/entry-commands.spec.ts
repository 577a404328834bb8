import { describe, expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { EntryCommands } from './entry-commands.ts';
import { epochFrame, selectFrame, stampFrame } from '../entry/prefix-frames.ts';
import { Executor } from '../executor.ts';
import { chunkOf } from '../frames/all-frames.ts';

describe('EntryCommands', () => {
  it.each([0, 1, 31, 32, 33, 200])('returns all of %i commands in order, then null', (count) => {
    const commands = Array.from({ length: count }, (_, i) =>
      i % 7 === 3 ? ['SELECT', String(i % 16)] : i % 7 === 5 ? ['PING'] : ['SET', `key:${i}`, 'v'],
    );
    const frames = Buffer.concat(commands.map((args) => encodeCommand(args)));
    const read = new EntryCommands(frames, new Executor(new Keyspace()));
    const given: string[][] = [];
    for (let args = read.next(0); args !== null; args = read.next(3)) given.push(args);
    expect(given).toEqual(commands);
    expect(read.next(0)).toBeNull();
  });

  it('prefetches only the keys of commands, each in its database', () => {
    const frames = [
      [stampFrame, '0 0 default'],
      ['SET', 'a', '1'],
      [selectFrame, '3'],
      [epochFrame, '7'],
      ['INCR', 'b'],
    ].map((args) => encodeCommand(args));
    const executor = new Executor(new Keyspace());
    const expected: unknown[] = [];
    executor.expect = (db, args) => expected.push([db, args[1]]);
    new EntryCommands(Buffer.concat(frames), executor).next(0);
    expect(expected).toEqual([
      [0, 'a'],
      [3, 'b'],
    ]);
  });

  it('returns the raw bytes after a part, then the commands after them', () => {
    const bytes = Buffer.from('*1\r\n$4\r\nPING\r\n and what is no frame');
    const frames = Buffer.concat([
      encodeCommand(['PING']),
      chunkOf(1, bytes, 0, 5).frame,
      chunkOf(1, bytes, 5, 100).frame,
      encodeCommand(['SET', 'a', 'b']),
    ]);
    const read = new EntryCommands(frames, new Executor(new Keyspace()));
    const given: unknown[] = [];
    for (let args = read.next(0); args !== null; args = read.next(0)) {
      given.push([args[0], read.part.toString()]);
    }
    const parts = [bytes.toString('latin1', 0, 5), bytes.toString('latin1', 5)];
    expect(given).toEqual([
      ['PING', ''],
      ['KIWI.PART', parts[0]],
      ['KIWI.PART', parts[1]],
      ['SET', ''],
    ]);
  });
});
