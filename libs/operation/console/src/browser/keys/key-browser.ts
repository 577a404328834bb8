import type { ConsoleSession } from '../console-data.ts';
import { patternOfSearch } from '../scan/key-pattern.ts';
import { button, element } from '../view/dom.ts';
import { DeletionDialog } from './deletion-dialog.ts';
import { hashOf, keyAddressOf } from './key-address.ts';
import type { KeyAddress } from './key-address.ts';
import { KeyList } from './key-list.ts';
import { KeyTree } from './key-tree.ts';
import { KeyView } from './key-view.ts';
import { askForNewKey, keyTypes } from './new-key.ts';

/** Finds, shows and changes keys. */
export class KeyBrowser {
  readonly root: HTMLElement;
  readonly #search = element('input', {
    type: 'search',
    placeholder: 'Find keys: user:* or a part',
  });
  readonly #type: HTMLSelectElement;
  readonly #database: HTMLSelectElement;
  readonly #layout = element(
    'select',
    { 'aria-label': 'Layout' },
    element('option', {}, 'list'),
    element('option', {}, 'tree'),
  );
  #list: KeyList | KeyTree = new KeyList();
  readonly #view: KeyView;

  constructor({ commands, databases }: ConsoleSession) {
    const may = (command: string): boolean => commands.includes(command);
    this.#view = new KeyView(may, () => {
      this.#go({ key: null });
      this.#list.reload();
    });
    this.#search.setAttribute('aria-label', 'Find keys');
    const options = keyTypes.map((type) => element('option', { value: type }, type));
    const all = element('option', { value: '' }, 'all types');
    this.#type = element('select', { 'aria-label': 'Type' }, all, ...options);
    const numbers = Array.from({ length: databases }, (_, i) =>
      element('option', { value: String(i) }, `db ${i}`),
    );
    this.#database = element('select', { 'aria-label': 'Database' }, ...numbers);
    const filter = element(
      'form',
      { role: 'search' },
      this.#search,
      this.#type,
      this.#database,
      this.#layout,
    );
    if (may('set')) filter.append(button('New key', () => this.#create(), 'primary'));
    if (may('scan') && may('del')) {
      filter.append(button('Delete by pattern', () => this.#deleteByPattern(), 'danger'));
    }
    filter.addEventListener('submit', (event) => event.preventDefault());
    filter.addEventListener('change', () =>
      this.#go({
        search: this.#search.value,
        type: this.#type.value,
        database: Number(this.#database.value),
        isTree: this.#layout.value === 'tree',
        key: null,
      }),
    );
    const back = button('All keys', () => this.#go({ key: null }), 'back');
    const detail = element('div', { class: 'detail' }, back, this.#view.root);
    this.root = element('div', { class: 'browser' }, filter, this.#list.root, detail);
  }

  /** Shows what the address bar says. */
  show(): void {
    const address = keyAddressOf(location.hash);
    this.#search.value = address.search;
    this.#type.value = address.type;
    this.#database.value = String(address.database);
    this.root.classList.toggle('has-key', address.key !== null);
    this.#layout.value = address.isTree ? 'tree' : 'list';
    const { root } = this.#list;
    const showsTree = this.#list instanceof KeyTree;
    if (address.isTree !== showsTree) {
      this.#list = address.isTree ? new KeyTree() : new KeyList();
      root.replaceWith(this.#list.root);
    }
    this.#list.show(address);
    if (address.key === null) this.#view.clear();
    else void this.#view.show(address.database, address.key);
  }

  #deleteByPattern(): void {
    const { database, search, type } = keyAddressOf(location.hash);
    // Whoever means all keys must type the star.
    const pattern = search === '' ? '' : patternOfSearch(search);
    new DeletionDialog({ database, pattern, type }, () => {
      this.#go({ key: null });
      this.#list.reload();
    }).open();
  }

  #go(change: Partial<KeyAddress>): void {
    location.hash = hashOf({ ...keyAddressOf(location.hash), ...change });
  }

  #create(): void {
    askForNewKey(keyAddressOf(location.hash).database, (key) => {
      this.#list.reload();
      this.#go({ key });
    });
  }
}
