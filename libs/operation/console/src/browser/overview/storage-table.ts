import type { NodeState, StorageState } from '../console-data.ts';
import { element, setText } from '../view/dom.ts';
import { bytes, percent, shortCount, unknown } from '../view/format.ts';

const titles = ['Budget', 'Data', 'On disk', 'Hit rate', 'Disk reads', 'To merge'];

/** The members that keep their data on disk. The panel is hidden if there are none. */
export class StorageTable {
  readonly root: HTMLElement;
  readonly #body = element('tbody');

  constructor() {
    const heads = ['Member', ...titles].map((title) => element('th', { scope: 'col' }, title));
    const head = element('thead', {}, element('tr', {}, ...heads));
    const table = element('table', { class: 'members' }, head, this.#body);
    const title = element('h2', {}, 'Data on disk');
    this.root = element('section', { class: 'panel wide', hidden: '' }, title, table);
  }

  show(members: readonly (readonly [name: string, state: NodeState | null])[]): void {
    const rows = members.flatMap(([name, state]) =>
      state?.storage?.isOnDisk === true ? [[name, ...textsOf(state.storage)]] : [],
    );
    this.root.hidden = rows.length === 0;
    while (this.#body.rows.length > rows.length) this.#body.deleteRow(-1);
    for (const [i, texts] of rows.entries()) {
      const row = this.#body.rows[i] ?? this.#body.appendChild(emptyRow());
      for (const [j, text] of texts.entries()) setText(row.cells[j] as HTMLElement, text);
    }
  }
}

function emptyRow(): HTMLTableRowElement {
  const cells = titles.map((title) => element('td', { 'data-title': title }));
  return element('tr', {}, element('th', { scope: 'row' }), ...cells);
}

function textsOf(storage: StorageState): string[] {
  const { budgetBytes, dataBytes, storedBytes, hits, misses, reads, mergeBacklogBytes } = storage;
  return [
    ...[budgetBytes, dataBytes, storedBytes].map(bytes),
    hits + misses === 0 ? unknown : percent(hits / (hits + misses)),
    shortCount(reads),
    bytes(mergeBacklogBytes),
  ];
}
