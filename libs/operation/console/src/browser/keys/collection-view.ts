import { run } from '../commands.ts';
import type { Check } from '../edit-data.ts';
import type { SeenElement } from '../edits/element-edits.ts';
import { shown } from '../view/byte-text.ts';
import { button, element } from '../view/dom.ts';
import { count, duration } from '../view/format.ts';
import { pagedTable, tableRow } from '../view/paged-table.ts';
import { editableOf, shownValue } from '../view/value-text.ts';
import { ElementDialogs } from './element-dialogs.ts';
import type { OpenKey, ValueView } from './open-key.ts';
import { charactersMax } from './value-types.ts';
import type { CollectionType } from './value-types.ts';

/** The elements of a hash, list, set, sorted set or stream, page by page. */
export async function collectionView(open: OpenKey, type: CollectionType): Promise<ValueView> {
  const { database, key, may } = open;
  const seen: Check[] = [];
  const read = async (command: readonly string[]) => {
    const reply = await run(database, ...command);
    seen.push({ command, reply });
    return reply;
  };
  const length = may(type.length) ? Number(await read([type.length.toUpperCase(), key])) : null;
  const dialogs = new ElementDialogs(open, type, length);
  const hasTtls = open.type === 'hash' && may('hpttl');
  const titles = [...type.columns.map(String), ...(hasTtls ? ['TTL'] : [])];
  // The fields of a stream's entry are shortened one by one, so that none is left out.
  const valueMax = open.type === 'stream' ? Infinity : charactersMax;

  const rowOf = (one: SeenElement, ttl: string | undefined): HTMLElement => {
    const texts = [shown(one.name).slice(0, charactersMax), shownValue(one.value, valueMax)];
    const row = tableRow(...texts.slice(0, type.columns.length));
    if (ttl !== undefined) row.append(element('td', { class: 'ttl' }, ttl));
    const actions = row.appendChild(element('td', { class: 'actions' }));
    const offer = (label: string, onClick: () => void): void => {
      const name = `${label} ${shown(one.name).slice(0, 40)}`;
      actions.appendChild(button(label, onClick)).setAttribute('aria-label', name);
    };
    if (type.change?.needs.every(may) && editableOf(one.value) !== null) {
      offer('Edit', () => dialogs.change(one));
    }
    if (type.remove.needs.every(may)) offer('Remove', () => dialogs.remove(one));
    return row;
  };

  const actionsTitle = element('span', { class: 'hidden' }, 'Actions');
  const root = await pagedTable([...titles, actionsTitle], type.first, async (from) => {
    const { elements, next } = type.page(await read(type.read(key, from)), key, from);
    const ttls = hasTtls && elements.length > 0 ? await fieldTtls(open, elements) : [];
    return { rows: elements.map((one, i) => rowOf(one, ttls[i])), next };
  });
  return {
    root,
    seen,
    amount: length === null ? undefined : `${count(length)} ${type.nouns[length === 1 ? 0 : 1]}`,
    actions: type.add.needs.every(may) ? [button('Add', () => dialogs.add(), 'primary')] : [],
  };
}

async function fieldTtls({ database, key }: OpenKey, fields: readonly SeenElement[]) {
  const names = fields.map(({ name }) => name);
  const ttls = await run(database, 'HPTTL', key, 'FIELDS', String(names.length), ...names);
  return (ttls as readonly number[]).map((ms) =>
    ms >= 0 ? duration(ms) : ms === -1 ? 'none' : 'gone',
  );
}
