import { run } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { byteStringOf, shown, textOf } from '../view/byte-text.ts';
import { element, setText } from '../view/dom.ts';
import { bytes } from '../view/format.ts';
import type { KeyOfUser } from './collection-view.ts';

export const jsonType = 'ReJSON-RL';

/** Longer values are shown in part. */
const bytesMax = 256 * 1024;
/** A document with more memory is not read, because it cannot be read in part. */
const documentBytesMax = 2 * 1024 * 1024;
const jsonLayout = ['INDENT', '  ', 'NEWLINE', '\n', 'SPACE', ' '];

/** Stores a byte string. The reply is null if the key does not exist. */
type Save = (value: string) => Promise<CommandReply>;

/** The value of a string. */
export async function textView({ database, key, may }: KeyOfUser): Promise<HTMLElement> {
  const value = String(await run(database, 'GETRANGE', key, '0', String(bytesMax)));
  const save: Save = (text) => run(database, 'SET', key, text, 'XX', 'KEEPTTL');
  return editor(value, may('set') ? save : null);
}

/**
 * A JSON document. The server indents it, because the browser would round its numbers.
 * @param size the reply of MEMORY USAGE
 */
export async function jsonView(
  { database, key, may }: KeyOfUser,
  size: CommandReply | undefined,
): Promise<HTMLElement> {
  if (typeof size === 'number' && size > documentBytesMax) {
    const text =
      'This document is too large for this page. JSON.GET with a path reads a part of it.';
    return element('p', { class: 'empty' }, text);
  }
  const value = String((await run(database, 'JSON.GET', key, ...jsonLayout)) ?? '');
  const save: Save = (text) => run(database, 'JSON.SET', key, '$', text, 'XX');
  return editor(value, may('json.set') ? save : null);
}

function editor(value: string, save: Save | null): HTMLElement {
  const text = textOf(value);
  const isPart = value.length > bytesMax;
  const area = element('textarea', { 'aria-label': 'Value', spellcheck: 'false' });
  area.value = isPart ? shown(value.slice(0, bytesMax)) : shown(value);
  area.rows = Math.min(24, Math.max(4, area.value.split('\n').length + 1));
  area.readOnly = isPart || text === null || save === null;
  const note = element('p', { class: 'empty', role: 'status' });
  if (isPart) setText(note, `These are the first ${bytes(bytesMax)}.`);
  else if (text === null) setText(note, 'This value is not text, so it cannot be edited here.');
  if (area.readOnly) return element('div', {}, area, note);
  const form = element('form', {}, area, note, element('button', { class: 'primary' }, 'Save'));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    save?.(byteStringOf(area.value)).then(
      (reply) => setText(note, reply === null ? 'The key does not exist any more.' : 'Saved.'),
      (error: unknown) => setText(note, (error as Error).message),
    );
  });
  return form;
}
