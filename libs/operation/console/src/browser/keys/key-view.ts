import { assertServed, run, runAll } from '../commands.ts';
import type { CommandReply, ConsoleCommand } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { button, element } from '../view/dom.ts';
import { openForm } from '../view/form-dialog.ts';
import { bytes, duration } from '../view/format.ts';
import { bloomType, bloomView } from './bloom-view.ts';
import { CollectionView } from './collection-view.ts';
import type { KeyOfUser } from './collection-view.ts';
import { jsonType, jsonView, textView } from './text-view.ts';
import { collectionTypes } from './value-types.ts';

/** One key: its type, size and time to live, and its value. */
export class KeyView {
  readonly root = element('article', { class: 'key' });
  readonly #may: KeyOfUser['may'];
  readonly #onDeleted: () => void;
  /** Changes with each key, so that a late answer does not replace a newer one. */
  #turn = 0;

  constructor(may: (command: ConsoleCommand) => boolean, onDeleted: () => void) {
    this.#may = may;
    this.#onDeleted = onDeleted;
  }

  clear(): void {
    this.#turn++;
    this.root.replaceChildren(element('p', { class: 'empty' }, 'Choose a key to see its value.'));
  }

  async show(database: number, key: string): Promise<void> {
    const turn = ++this.#turn;
    const user = { database, key, may: this.#may };
    const reload = (): void => void this.show(database, key);
    try {
      const [type, ttl, size] = await runAll(database, [
        ['TYPE', key],
        ['PTTL', key],
        ['MEMORY', 'USAGE', key],
      ]);
      assertServed([type]);
      const head = this.#head(user, [type, ttl, size], reload);
      const collection = collectionTypes[String(type)];
      let value: HTMLElement | string = '';
      if (collection !== undefined) {
        const view = new CollectionView(collection, user, reload);
        await view.read();
        const add = button('Add', () => view.add(), 'primary');
        if (this.#may(collection.add.needs)) head.querySelector('.buttons')?.prepend(add);
        value = view.root;
      } else if (type === 'string') value = await textView(user);
      else if (type === jsonType) value = await jsonView(user, size);
      else if (type === bloomType) value = await bloomView(user, reload);
      if (turn === this.#turn) this.root.replaceChildren(head, value);
    } catch (error) {
      const problem = element('p', { class: 'problem', role: 'alert' }, (error as Error).message);
      if (turn === this.#turn) this.root.replaceChildren(problem);
    }
  }

  #head(
    user: KeyOfUser,
    [type, ttl, size]: readonly (CommandReply | undefined)[],
    reload: () => void,
  ): HTMLElement {
    const exists = type !== 'none';
    const facts = exists
      ? [
          typeof type === 'string' ? type : 'unknown type',
          typeof size === 'number' ? bytes(size) : '',
          typeof ttl === 'number' && ttl >= 0 ? `expires in ${duration(ttl)}` : 'never expires',
        ]
      : ['This key does not exist.'];
    const actions = exists ? this.#actions(user, reload) : [];
    return element(
      'header',
      {},
      element('h2', {}, shown(user.key)),
      element('p', {}, facts.filter((fact) => fact !== '').join(' · ')),
      element('div', { class: 'buttons' }, button('Reload', reload), ...actions),
    );
  }

  #actions({ database, key, may }: KeyOfUser, reload: () => void): readonly HTMLElement[] {
    const expire = button('Expiry', () =>
      openForm({
        title: 'When does this key expire?',
        text: 'Leave the field empty to keep the key for ever.',
        fields: [{ label: 'Seconds from now' }],
        action: 'Save',
        submit: async ([seconds = '']) => {
          if (seconds.trim() === '') await run(database, 'PERSIST', key);
          else await run(database, 'EXPIRE', key, seconds.trim());
          reload();
        },
      }),
    );
    const remove = button(
      'Delete',
      () =>
        openForm({
          title: 'Delete this key?',
          text: shown(key),
          action: 'Delete',
          isDangerous: true,
          submit: async () => {
            await run(database, 'DEL', key);
            this.#onDeleted();
          },
        }),
      'danger',
    );
    const mayExpire = may('expire') && may('persist');
    return [...(mayExpire ? [expire] : []), ...(may('del') ? [remove] : [])];
  }
}
