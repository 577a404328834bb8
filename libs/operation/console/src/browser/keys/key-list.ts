import { runAll } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { patternOfSearch } from '../scan/key-pattern.ts';
import { KeyScan } from '../scan/key-scan.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { plural } from '../view/format.ts';
import { hashOf, isSameSearch, keyAddressOf, markCurrentKey } from './key-address.ts';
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
  #address = keyAddressOf('');
  #scan: KeyScan | null = null;

  /** Reads again only if the search has changed. */
  show(address: KeyAddress): void {
    const isSame = isSameSearch(this.#address, address);
    this.#address = address;
    if (isSame && this.#list.childElementCount > 0) markCurrentKey(this.#list);
    else this.reload();
  }

  reload(): void {
    this.#scan = new KeyScan({ ...this.#address, pattern: patternOfSearch(this.#address.search) });
    this.#list.replaceChildren();
    void this.#read();
  }

  async #read(): Promise<void> {
    const { database } = this.#address;
    // Each search has its own scan, so an answer to an older search is recognized.
    const scan = this.#scan;
    if (scan === null) return;
    this.#more.hidden = true;
    setText(this.#note, 'Reading …');
    try {
      const found: (readonly [key: string, type: CommandReply | undefined])[] = [];
      for (
        let step = 0;
        step < stepsMax && found.length < shownPerPage && !scan.isComplete;
        step++
      ) {
        await scan.step(async (keys) => {
          const types = await runAll(
            database,
            keys.map((key) => ['TYPE', key]),
          );
          found.push(...keys.map((key, i) => [key, types[i]] as const));
        });
        if (scan !== this.#scan) return;
      }
      found.sort(([a], [b]) => (a < b ? -1 : 1));
      this.#list.append(...found.map(([key, type]) => this.#item(key, type)));
      markCurrentKey(this.#list);
      this.#more.hidden = scan.isComplete;
      const size = this.#list.childElementCount;
      const counted = `${plural(size, 'key')}${scan.isComplete ? '' : ' so far'}`;
      setText(this.#note, size === 0 && scan.isComplete ? 'No keys.' : counted);
    } catch (error) {
      const lack = this.#list.childElementCount === 0 ? '' : 'This list is incomplete. ';
      if (scan === this.#scan) setText(this.#note, lack + (error as Error).message);
    }
  }

  #item(key: string, type: CommandReply | undefined): HTMLElement {
    const link = element(
      'a',
      { href: hashOf({ ...this.#address, key }), 'data-key': key },
      element('span', {}, shown(key) || '(empty name)'),
      element('small', {}, typeof type === 'string' ? type : ''),
    );
    return element('li', {}, link);
  }
}
