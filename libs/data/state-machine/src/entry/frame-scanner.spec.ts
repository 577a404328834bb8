import { describe, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import * as fc from 'fast-check';
import { FrameScanner, readArgumentsMax } from './frame-scanner.ts';

/** The commands that a scanner finds in these pieces, with their number of arguments. */
function found(pieces: readonly Buffer[], rawBytes = 0): [readonly string[], number][] {
  const commands: [readonly string[], number][] = [];
  const scanner = new FrameScanner({
    needsArguments: (name) => name.startsWith('KIWI.'),
    command: (args, argumentCount) => {
      commands.push([args, argumentCount]);
      return rawBytes;
    },
  });
  for (const piece of pieces) scanner.feed(piece);
  expect(scanner.isBetweenCommands).toBe(true);
  return commands;
}

const names = fc.constantFrom('SET', 'GET', 'KIWI.WATCH', 'KIWI.PART');
const argument = fc.oneof(fc.string({ maxLength: 5 }), fc.constant('x'.repeat(100)));
const command = fc
  .tuple(names, fc.array(argument, { maxLength: 8 }))
  .map(([name, args]) => [name, ...args.map((text) => text.replace(/[^\x20-\x7e]/g, '*'))]);

describe('FrameScanner', () => {
  it('finds every command, wherever the bytes are cut', async () => {
    await fc.assert(
      fc.property(fc.array(command), fc.array(fc.nat()), (commands, cuts) => {
        const bytes = Buffer.concat(commands.map((args) => encodeCommand(args)));
        const at = [0, ...cuts.map((cut) => cut % (bytes.length + 1)), bytes.length];
        at.sort((a, b) => a - b);
        const pieces = at.slice(1).map((end, i) => bytes.subarray(at[i], end));
        const expected = commands.map((args) => {
          const isRead = args[0]?.startsWith('KIWI.') === true;
          const read = isRead ? args.slice(0, readArgumentsMax) : args.slice(0, 1);
          return [read.map((text) => text.slice(0, 64)), args.length];
        });
        expect(found(pieces)).toEqual(expected);
      }),
    );
  });

  it('skips the raw bytes that follow a command', () => {
    const frame = encodeCommand(['SET', 'a', 'b']);
    const bytes = Buffer.concat([frame, Buffer.from('no frame'), frame, Buffer.from('*1 again')]);
    expect(found([bytes], 8)).toHaveLength(2);
    expect(found([bytes.subarray(0, 30), bytes.subarray(30)], 8)).toHaveLength(2);
  });

  it.each(['PING\r\n', '*0\r\n', '*1\r\nPING\r\n', '*x\r\n', '*12345678901\r\n', '*-1\r\n'])(
    'rejects %j',
    (text) => expect(() => found([Buffer.from(text)])).toThrow(/no command/),
  );
});
