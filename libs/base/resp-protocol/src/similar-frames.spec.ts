import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeCommand } from './encode-command.ts';
import { ProtocolError } from './protocol-error.ts';
import { RequestParser } from './request-parser.ts';
import type { Similarity } from './similar-frames.ts';

const anyValues: Similarity = { bytesMax: 200, optionsFrom: Infinity };

/** The key and the frame of each command, and then the error or the number of unread bytes. */
function outcome(bytes: Buffer, chunkBytes: number, similarity: Similarity | null): string[] {
  const parser = new RequestParser();
  const seen: string[] = [];
  const note = (key: string | undefined) => seen.push(JSON.stringify([key, parser.frameText()]));
  try {
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      parser.feed(bytes.subarray(at, at + chunkBytes));
      for (let args = parser.next(); args !== null; args = parser.next()) {
        note(args[1]);
        if (similarity === null || args.length < 2) continue;
        if (!parser.beginSimilar(args.length, similarity)) continue;
        for (let key = parser.nextSimilar(); key !== null; key = parser.nextSimilar()) note(key);
      }
    }
    seen.push(`${parser.buffered} bytes left`);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    seen.push(error.message);
  }
  return seen;
}

/** The keys of the commands after the first that count as similar to it. */
function similarKeys(lines: readonly string[], similarity = anyValues): string[] {
  const parser = new RequestParser();
  parser.feed(Buffer.concat(lines.map((line) => encodeCommand(line.split(' ')))));
  parser.beginSimilar(parser.next()?.length ?? 0, similarity);
  const keys = [];
  for (let key = parser.nextSimilar(); key !== null; key = parser.nextSimilar()) keys.push(key);
  return keys;
}

const argument = fc.string({ unit: fc.constantFrom(...'a0$*\r\n\xff'), maxLength: 12 });
const command = fc
  .tuple(fc.constantFrom('SET', 'SET', 'GET'), fc.array(argument, { minLength: 1, maxLength: 3 }))
  .map(([name, args]) => encodeCommand([name, ...args]));
const damage = fc.array(fc.tuple(fc.nat(), fc.constantFrom(...'019$*-\r\n')), { maxLength: 2 });
/** Runs of equally shaped commands, in which some bytes may be wrong. */
const pipeline = fc
  .tuple(fc.array(fc.tuple(command, fc.integer({ min: 1, max: 4 })), { minLength: 1 }), damage)
  .map(([runs, changes]) => {
    const bytes = Buffer.concat(runs.flatMap(([frame, n]) => new Array<Buffer>(n).fill(frame)));
    for (const [at, letter] of changes) bytes.write(letter, at % bytes.length, 'latin1');
    return bytes;
  });

describe('similar commands', () => {
  it('have the keys and frames that a full parse finds, whatever the input', async () => {
    const optionsFrom = fc.constantFrom(2, 3, Infinity);
    await fc.assert(
      fc.property(pipeline, fc.integer({ min: 1, max: 600 }), optionsFrom, (bytes, size, from) => {
        const similarity = { ...anyValues, optionsFrom: from };
        expect(outcome(bytes, size, similarity)).toEqual(outcome(bytes, size, null));
      }),
      { numRuns: 2_000 },
    );
  });

  it.each([
    ['another name', 'GET c 1'],
    ['another spelling', 'set c 1'],
    ['more arguments', 'SET c 1 NX'],
    ['too many bytes', `SET c ${'v'.repeat(200)}`],
  ])('end before a command with %s', (_, line) => {
    expect(similarKeys(['SET a 1', 'SET b 22', line, 'SET d 1'])).toEqual(['b']);
  });

  it('repeat the options of their model if that is asked for', () => {
    const lines = ['SET a 1 NX', 'SET b 2 NX', 'SET c 3 GET'];
    expect(similarKeys(lines)).toEqual(['b', 'c']);
    expect(similarKeys(lines, { ...anyValues, optionsFrom: 3 })).toEqual(['b']);
  });
});
