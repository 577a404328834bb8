import { inWords, isError, runAll } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, problemOf } from '../view/dom.ts';
import { bytes } from '../view/format.ts';
import { bloomType, bloomView } from './bloom-view.ts';
import { collectionView } from './collection-view.ts';
import { askToDelete } from './delete-key.ts';
import { groupsView } from './groups-view.ts';
import { KeyTtl } from './key-ttl.ts';
import type { OpenKey, ValueView } from './open-key.ts';
import { jsonType, jsonView, textView } from './text-view.ts';
import { collectionTypes } from './value-types.ts';

interface Content {
  readonly facts?: readonly (HTMLElement | string)[];
  readonly actions?: readonly HTMLElement[];
  readonly body?: readonly (HTMLElement | string)[];
}

/** One key: its type, size and time to live, and its value. */
export class KeyView {
  readonly root = element('article', { class: 'key' });
  readonly #may: OpenKey['may'];
  readonly #onDeleted: () => void;
  /** Changes with each key, so that a late answer does not replace a newer one. */
  #turn = 0;

  constructor(may: OpenKey['may'], onDeleted: () => void) {
    this.#may = may;
    this.#onDeleted = onDeleted;
  }

  clear(): void {
    this.#turn++;
    this.root.replaceChildren(element('p', { class: 'empty' }, 'Choose a key to see its value.'));
  }

  /** @param notice says what the user has just done */
  async show(database: number, key: string, notice?: string): Promise<void> {
    const turn = ++this.#turn;
    const reload = (text = ''): void => {
      if (turn === this.#turn) void this.show(database, key, text);
    };
    const content = await this.#read({ database, key, may: this.#may, reload }).catch(
      (error): Content => ({ body: [problemOf(error)] }),
    );
    if (turn !== this.#turn) return;
    const { facts = [], actions = [], body = [] } = content;
    const again = button('Reload', () => reload());
    const status = element('span', { class: 'notice', role: 'status' }, notice ?? '');
    const head = element(
      'header',
      {},
      element('h2', {}, shown(key)),
      element('p', {}, ...facts),
      element('div', { class: 'buttons' }, again, ...actions, status),
    );
    this.root.replaceChildren(head, ...body);
    // The button that had the focus has just left the page.
    if (notice !== undefined && document.activeElement === document.body) again.focus();
  }

  async #read(place: Omit<OpenKey, 'type'>): Promise<Content> {
    const { database, key, may } = place;
    const [type, size] = await runAll(database, [
      ['TYPE', key],
      ['MEMORY', 'USAGE', key],
    ]);
    if (isError(type)) throw new Error(inWords(type.error));
    if (type === 'none') return { facts: ['This key does not exist.'] };
    const open = { ...place, type: String(type) };
    const ttl = new KeyTtl(open);
    const [value, groups] = await Promise.all([
      valueView(open, size),
      type === 'stream' && may('xinfo|groups') ? groupsView(open).catch(problemOf) : '',
      ttl.read(),
    ]);
    const facts = [open.type, value.amount, typeof size === 'number' && bytes(size)];
    const remove = button('Delete', () => askToDelete(open, value, this.#onDeleted), 'danger');
    return {
      facts: [`${facts.filter(Boolean).join(' · ')} · `, ttl.text],
      actions: [...(value.actions ?? []), ...ttl.actions, ...(may('del') ? [remove] : [])],
      body: [groups, value.root],
    };
  }
}

async function valueView(open: OpenKey, size: CommandReply | undefined): Promise<ValueView> {
  const collection = collectionTypes[open.type];
  if (collection !== undefined) return collectionView(open, collection);
  if (open.type === 'string') return textView(open);
  if (open.type === jsonType) return jsonView(open, size);
  if (open.type === bloomType) return bloomView(open);
  return { root: element('p', { class: 'empty' }, 'This page cannot show this type.'), seen: [] };
}
