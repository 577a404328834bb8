import { run, runAll } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { byteStringOf, shown } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { plural } from '../view/format.ts';
import { hashOf } from './key-address.ts';
import type { KeyAddress } from './key-address.ts';

const shownPerPage = 100;
/** SCAN finds nothing for a while if few keys match. */
const stepsMax = 200;

/** The keys that match a search. */
export class KeyList {
  readonly #list = element('ul');
  readonly #note = element('p', { class: 'empty', role: 'status' });
  readonly #more = button('More', () => void this.#read());
  readonly root = element('nav', { 'aria-label': 'Keys' }, this.#list, this.#note, this.#more);
  #address: KeyAddress = { database: 0, search: '', type: '', key: null };
  #cursor = '0';
  #seen = new Set<string>();

  /** Reads again only if the search has changed. */
  show(address: KeyAddress): void {
    const before = this.#address;
    this.#address = address;
    const isSame =
      before.database === address.database &&
      before.search === address.search &&
      before.type === address.type;
    if (isSame && this.#list.childElementCount > 0) this.#markCurrent();
    else this.reload();
  }

  reload(): void {
    this.#cursor = '0';
    this.#seen = new Set();
    this.#list.replaceChildren();
    void this.#read();
  }

  async #read(): Promise<void> {
    const { database, search, type } = this.#address;
    // Each search has its own set, so an answer to an older search is recognized.
    const seen = this.#seen;
    // Without a wildcard, people mean a part of the name.
    const pattern = /[*?[\]]/.test(search) ? search : `*${search}*`;
    const options = ['MATCH', byteStringOf(pattern), 'COUNT', '1000'];
    const filter = type === '' ? [] : ['TYPE', type];
    this.#more.hidden = true;
    setText(this.#note, 'Reading …');
    try {
      const found: string[] = [];
      for (let step = 0; step < stepsMax && found.length < shownPerPage; step++) {
        const reply = await run(database, 'SCAN', this.#cursor, ...options, ...filter);
        if (seen !== this.#seen) return;
        const [cursor, keys] = reply as [string, string[]];
        this.#cursor = cursor;
        found.push(...keys.filter((key) => !seen.has(key)));
        for (const key of keys) seen.add(key);
        if (cursor === '0') break;
      }
      const keys = found.sort();
      const types = await runAll(
        database,
        keys.map((key) => ['TYPE', key]),
      );
      if (seen !== this.#seen) return;
      this.#append(keys, types);
      const isComplete = this.#cursor === '0';
      this.#more.hidden = isComplete;
      const counted = `${plural(seen.size, 'key')}${isComplete ? '' : ' so far'}`;
      setText(this.#note, seen.size === 0 ? 'No keys.' : counted);
    } catch (error) {
      const lack = this.#list.childElementCount === 0 ? '' : 'This list is incomplete. ';
      if (seen === this.#seen) setText(this.#note, lack + (error as Error).message);
    }
  }

  #append(keys: readonly string[], types: readonly CommandReply[]): void {
    const items = keys.map((key, i) => {
      const type = types[i];
      const link = element(
        'a',
        { href: hashOf({ ...this.#address, key }), 'data-key': key },
        element('span', {}, shown(key) || '(empty name)'),
        element('small', {}, typeof type === 'string' ? type : ''),
      );
      return element('li', {}, link);
    });
    this.#list.append(...items);
    this.#markCurrent();
  }

  #markCurrent(): void {
    for (const link of this.#list.querySelectorAll('a')) {
      if (link.dataset['key'] === this.#address.key) link.setAttribute('aria-current', 'true');
      else link.removeAttribute('aria-current');
    }
  }
}
