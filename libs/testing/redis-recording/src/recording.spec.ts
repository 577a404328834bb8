import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import type { Program } from '@kiwi/test-needs';
import { Recording } from './recording.ts';
import { followedRedis } from './releases.ts';

const absent = { ...followedRedis, program: 'no-such-server' as Program };
const says = (answer: unknown) => () => Promise.resolve(answer);

needs(describe, followedRedis.program)('a recording', () => {
  let folder: URL;
  let live: Recording;
  let bare: Recording;
  beforeAll(async () => {
    folder = pathToFileURL(`${mkdtempSync(join(tmpdir(), 'kiwi-recording-'))}/`);
    const writer = new Recording(folder, 'cases', { isRecording: true });
    await writer.checkedAnswerTo('whole', 'question', says('answer'));
    await writer.expectSame('digest', { a: 'prose', b: 1 }, says({ b: 1, a: 'prose' }));
    await writer.close();
    live = new Recording(folder, 'cases');
    bare = new Recording(folder, 'cases', { redis: absent });
  });
  afterAll(async () => {
    await live.close();
    rmSync(folder, { recursive: true });
  });

  it('judges replies without the server, also by a digest alone', async () => {
    expect(await bare.checkedAnswerTo('whole', 'question', says('unasked'))).toBe('answer');
    await expect(bare.checkedAnswerTo('whole', 'other', says(0))).rejects.toThrow('has changed');
    await bare.expectSame('digest', { a: 'prose', b: 1 }, says(0));
    await expect(bare.expectSame('digest', { a: 'prose', b: 2 }, says(0))).rejects.toThrow(
      'differs',
    );
    await expect(bare.expectSame('digest', [new Map()], says(0))).rejects.toThrow('cannot hold');
    const file = readFileSync(new URL('cases.json.br', folder));
    expect(String(brotliDecompressSync(file))).not.toContain('prose');
  });

  it('is checked against an installed server', async () => {
    expect(await live.answersTo('whole', 'question', says('new'))).toEqual(['answer', 'new']);
    await expect(live.checkedAnswerTo('whole', 'question', says('new'))).rejects.toThrow('stale');
    await expect(live.expectSame('digest', 'new', says('new'))).rejects.toThrow('stale');
    await expect(live.expectSame('digest', 'ours', says('theirs'))).rejects.toThrow('deep-equal');
  });
});
