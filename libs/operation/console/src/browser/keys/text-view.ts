import { run } from '../commands.ts';
import { byteStringOf, shown, textOf } from '../view/byte-text.ts';
import { element, setText } from '../view/dom.ts';
import { bytes } from '../view/format.ts';
import type { KeyOfUser } from './collection-view.ts';

/** Longer values are shown in part. */
const bytesMax = 256 * 1024;

/** The value of a string. */
export async function textView({ database, key, may }: KeyOfUser): Promise<HTMLElement> {
  const value = String(await run(database, 'GETRANGE', key, '0', String(bytesMax)));
  const text = textOf(value);
  const isPart = value.length > bytesMax;
  const area = element('textarea', { 'aria-label': 'Value', spellcheck: 'false' });
  area.value = isPart ? shown(value.slice(0, bytesMax)) : shown(value);
  area.rows = Math.min(24, Math.max(4, area.value.split('\n').length + 1));
  area.readOnly = isPart || text === null || !may('set');
  const note = element('p', { class: 'empty', role: 'status' });
  if (isPart) setText(note, `These are the first ${bytes(bytesMax)}.`);
  else if (text === null) setText(note, 'This value is not text, so it cannot be edited here.');
  if (area.readOnly) return element('div', {}, area, note);
  const save = element('button', { class: 'primary' }, 'Save');
  const form = element('form', {}, area, note, save);
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    run(database, 'SET', key, byteStringOf(area.value), 'XX', 'KEEPTTL').then(
      (reply) => setText(note, reply === null ? 'The key does not exist any more.' : 'Saved.'),
      (error: unknown) => setText(note, (error as Error).message),
    );
  });
  return form;
}
