import { expect, it } from '@jest/globals';
import { ImportSummary } from './import-summary.ts';
import { IndexRestorer } from './index-restorer.ts';

const index = (name: string, type = 'TAG') => ({ name, args: ['SCHEMA', 'a', type] });

function restorerWith(isReplacing: boolean, replies: Readonly<Record<string, string>> = {}) {
  const sent = [] as string[];
  const summary = new ImportSummary();
  const ask = async (...args: readonly string[]) => {
    sent.push(args.slice(0, 2).join(' '));
    return replies[args[1] ?? ''] ?? '+OK';
  };
  return { sent, summary, restorer: new IndexRestorer({ ask }, { isReplacing, summary }) };
}

it('leaves an index that exists alone, and counts it and a refused one as missing', async () => {
  const replies = { old: '-Index already exists', big: '-OOM no room' };
  const { restorer, sent, summary } = restorerWith(false, replies);
  await restorer.restore({ indexes: [index('old'), index('big'), index('new')], aliases: [] });
  expect(sent).toEqual(['FT.CREATE old', 'FT.CREATE big', 'FT.CREATE new']);
  expect(summary.text().split('\n').slice(1, -1)).toEqual([
    'Created 1 search index.',
    'Not imported: 1 (the index exists; --replace overwrites): "old"',
    'Not imported: 1 (Kiwi refused the index: OOM no room): "big"',
  ]);
});

it('changes only those indexes at the end that the source has changed meanwhile', async () => {
  const { restorer, sent } = restorerWith(true);
  await restorer.restore({
    indexes: ['same', 'gone', 'other'].map((name) => index(name)),
    aliases: [],
  });
  sent.length = 0;
  await restorer.restore({ indexes: [index('same'), index('other', 'TEXT')], aliases: [] });
  expect(sent).toContain('FT.DROPINDEX gone');
  expect(sent.at(-1)).toBe('FT.CREATE other');
  expect(sent.join()).not.toContain('same');
});

it('carries synonyms and the dialect, or counts them as missing', async () => {
  const indexes = [{ ...index('i'), synonyms: [['tv', 'g'] as const] }];
  const { restorer, sent, summary } = restorerWith(false, { SET: '-NOPERM no' });
  await restorer.restore({ indexes, aliases: [], dialect: 2 });
  expect(sent).toEqual(['FT.CREATE i', 'FT.SYNUPDATE i', 'CONFIG SET']);
  expect(summary.text()).toContain('Not imported: 1 (Kiwi refused the default dialect: NOPERM no)');
});
