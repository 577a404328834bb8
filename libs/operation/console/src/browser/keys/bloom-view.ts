import { run } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { hasType, sendEdit } from '../edits/send-edit.ts';
import { byteStringOf } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { openForm } from '../view/form-dialog.ts';
import type { OpenKey, ValueView } from './open-key.ts';

export const bloomType = 'MBbloom--';

/** The figures of a Bloom filter. It cannot list its items, so the user asks for one at a time. */
export async function bloomView(open: OpenKey): Promise<ValueView> {
  const { database, key, may, reload } = open;
  const info = (await run(database, 'BF.INFO', key)) as readonly CommandReply[];
  const rows = info.flatMap((label, i) => (i % 2 === 0 ? [row(label, info[i + 1])] : []));
  const table = element('table', { class: 'elements' }, element('tbody', {}, ...rows));
  const answer = element('p', { class: 'empty', role: 'status' });
  const itemButton = (title: string, submit: (item: string) => Promise<void>) =>
    button(title, () =>
      openForm({
        title,
        fields: [{ label: 'Item' }],
        action: title,
        submit: ([item = '']) => submit(item),
      }),
    );
  const check = itemButton('Check an item', async (item) => {
    const isFound = (await run(database, 'BF.EXISTS', key, byteStringOf(item))) === 1;
    setText(answer, `"${item}" was ${isFound ? 'probably' : 'never'} added.`);
  });
  const add = itemButton('Add an item', async (item) => {
    const commands = [['BF.ADD', key, byteStringOf(item)]];
    await sendEdit(open, { checks: [hasType(key, bloomType)], commands });
    reload('Added.');
  });
  const actions = [...(may('bf.exists') ? [check] : []), ...(may('bf.add') ? [add] : [])];
  const root = element('div', {}, table, answer, element('div', { class: 'buttons' }, ...actions));
  return { root, seen: [{ command: ['BF.INFO', key], reply: info }] };
}

function row(label: CommandReply, figure: CommandReply | undefined): HTMLElement {
  const text = typeof figure === 'number' ? figure.toLocaleString('en') : 'none';
  return element('tr', {}, element('td', {}, String(label)), element('td', {}, text));
}
