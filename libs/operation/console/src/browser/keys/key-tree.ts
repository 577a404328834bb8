import { element } from '../view/dom.ts';
import { isSameSearch, keyAddressOf, markCurrentKey } from './key-address.ts';
import type { KeyAddress } from './key-address.ts';
import { TreeLevel } from './tree-level.ts';

/** The keys that match a search, as a tree of their prefixes. */
export class KeyTree {
  readonly root = element('nav', { class: 'tree', 'aria-label': 'Keys' });
  /** The open prefixes, which a reload opens again. */
  readonly #open = new Set<string>();
  #address = keyAddressOf('');

  /** Reads again only if the search has changed. */
  show(address: KeyAddress): void {
    const isSame = isSameSearch(this.#address, address) && this.root.hasChildNodes();
    this.#address = address;
    if (isSame) return markCurrentKey(this.root);
    this.#open.clear();
    this.reload();
  }

  reload(): void {
    this.root.replaceChildren();
    new TreeLevel('', this.#address, this.#open).showIn(this.root);
  }
}
