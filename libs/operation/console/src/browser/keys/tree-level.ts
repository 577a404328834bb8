import { assertServed, runAll } from '../commands.ts';
import { patternOfPrefix, patternOfSearch } from '../scan/key-pattern.ts';
import { KeyScan } from '../scan/key-scan.ts';
import { PrefixCounts, totalsText } from '../scan/prefix-counts.ts';
import type { Totals } from '../scan/prefix-counts.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { bytes } from '../view/format.ts';
import { hashOf, markCurrentKey } from './key-address.ts';
import type { KeyAddress } from './key-address.ts';

/** Until the user asks for all, a level stops after so many keys or steps. */
const firstScan = { keys: 10_000, steps: 200 };
const fullScan = { keys: Infinity, steps: Infinity };
const drawEveryMs = 500;

/** What is directly below a prefix. Each level scans for itself, and only while it is shown. */
export class TreeLevel {
  readonly #note = element('p', { role: 'status' }, 'Scanning …');
  readonly #toggle = button('Stop', () => {
    if (this.#isScanning) this.#isStopped = true;
    else void this.#read(fullScan);
  });
  readonly #head = element('div', { class: 'scan' }, this.#note, this.#toggle);
  readonly #problem = element('p', { class: 'problem', role: 'alert' });
  readonly #list = element('ul');
  readonly #rest = element('small');
  readonly #prefix: string;
  readonly #address: KeyAddress;
  readonly #open: Set<string>;
  readonly #scan: KeyScan;
  readonly #counts: PrefixCounts;
  #rows = new Map<string, HTMLElement>();
  #isScanning = false;
  #isStopped = false;

  constructor(prefix: string, address: KeyAddress, open: Set<string>) {
    this.#prefix = prefix;
    this.#address = address;
    this.#open = open;
    const { search } = address;
    const pattern = search === '' ? patternOfPrefix(prefix) : patternOfSearch(search);
    this.#scan = new KeyScan({ ...address, pattern });
    this.#counts = new PrefixCounts(prefix);
    // No pattern stands for both a search and a prefix.
    if (search !== '') return;
    const href = hashOf({ ...address, isTree: false, search: pattern, key: null });
    this.#head.append(element('a', { href, 'aria-label': `List ${pattern}` }, 'List'));
  }

  showIn(parent: HTMLElement): void {
    const parts = [this.#head, this.#problem, this.#list, this.#rest];
    parent.append(element('div', { class: 'level' }, ...parts));
    void this.#read(firstScan);
  }

  async #read(limit: typeof firstScan): Promise<void> {
    this.#isScanning = true;
    this.#isStopped = false;
    setText(this.#toggle, 'Stop');
    setText(this.#problem, '');
    let drawnMs = -Infinity;
    try {
      for (let step = 0; step < limit.steps && this.#counts.total.keys < limit.keys; step++) {
        if (this.#scan.isComplete || this.#isStopped || !this.#list.isConnected) break;
        await this.#scan.step((keys) => this.#measure(keys));
        if (performance.now() - drawnMs < drawEveryMs) continue;
        this.#draw();
        drawnMs = performance.now();
      }
    } catch (error) {
      setText(this.#problem, `This level is incomplete. ${(error as Error).message}`);
    }
    this.#isScanning = false;
    setText(this.#toggle, 'Scan all');
    this.#toggle.hidden = this.#scan.isComplete;
    this.#draw();
  }

  async #measure(found: readonly string[]): Promise<void> {
    // SCAN takes one pattern, and a search needs it.
    const keys = found.filter((key) => key.startsWith(this.#prefix));
    const commands = keys.map((key) => ['MEMORY', 'USAGE', key]);
    const sizes = await runAll(this.#address.database, commands);
    assertServed(sizes);
    for (const [i, key] of keys.entries()) {
      const size = sizes[i];
      if (size !== null) this.#counts.add(key, typeof size === 'number' ? size : null);
    }
  }

  #draw(): void {
    const { isComplete } = this.#scan;
    const { prefixes, keys, rest } = this.#counts.rows(this.#open);
    const rows = new Map<string, HTMLElement>();
    for (const [prefix, totals] of prefixes) {
      const row = this.#rows.get(prefix) ?? this.#prefixRow(prefix);
      setText(row.querySelector('small') as Node, totalsText(totals, isComplete));
      rows.set(prefix, row);
    }
    for (const [key, totals] of keys)
      rows.set(key, this.#rows.get(key) ?? this.#keyRow(key, totals));
    // Rows that stay are not moved, so that they keep the focus.
    for (const [name, row] of this.#rows) if (!rows.has(name)) row.remove();
    let next = this.#list.firstElementChild;
    for (const row of rows.values()) {
      if (row === next) next = row.nextElementSibling;
      else this.#list.insertBefore(row, next);
    }
    this.#rows = rows;
    markCurrentKey(this.#list);
    setText(this.#note, totalsText(this.#counts.total, isComplete));
    setText(this.#rest, rest.keys === 0 ? '' : `Not shown: ${totalsText(rest, isComplete)}`);
  }

  #prefixRow(prefix: string): HTMLElement {
    const name = element('span', {}, shown(prefix.slice(this.#prefix.length)));
    const summary = element('summary', {}, name, element('small'));
    const details = element('details', { open: this.#open.has(prefix) }, summary);
    details.addEventListener('toggle', () => {
      summary.nextElementSibling?.remove();
      if (!details.open) return void this.#open.delete(prefix);
      this.#open.add(prefix);
      new TreeLevel(prefix, this.#address, this.#open).showIn(details);
    });
    return element('li', {}, details);
  }

  #keyRow(key: string, totals: Totals): HTMLElement {
    const link = element(
      'a',
      { href: hashOf({ ...this.#address, key }), 'data-key': key },
      element('span', {}, shown(key.slice(this.#prefix.length)) || '(empty name)'),
      element('small', {}, totals.unmeasured > 0 ? '' : bytes(totals.bytes)),
    );
    return element('li', {}, link);
  }
}
