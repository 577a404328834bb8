import { element, setText } from '../view/dom.ts';

/** A panel with rows of texts, of which the first names the row. It is hidden without rows. */
export class TextTable {
  readonly root: HTMLElement;
  readonly #titles: readonly string[];
  readonly #body = element('tbody');

  constructor(heading: string, titles: readonly string[]) {
    this.#titles = titles;
    const heads = titles.map((title) => element('th', { scope: 'col' }, title));
    const head = element('thead', {}, element('tr', {}, ...heads));
    const table = element('table', { class: 'members' }, head, this.#body);
    const title = element('h2', {}, heading);
    this.root = element('section', { class: 'panel wide', hidden: '' }, title, table);
  }

  protected showRows(rows: readonly (readonly string[])[]): void {
    this.root.hidden = rows.length === 0;
    while (this.#body.rows.length > rows.length) this.#body.deleteRow(-1);
    for (const [i, texts] of rows.entries()) {
      const row = this.#body.rows[i] ?? this.#body.appendChild(this.#emptyRow());
      for (const [j, text] of texts.entries()) setText(row.cells[j] as HTMLElement, text);
    }
  }

  #emptyRow(): HTMLTableRowElement {
    const cells = this.#titles.slice(1).map((title) => element('td', { 'data-title': title }));
    return element('tr', {}, element('th', { scope: 'row' }), ...cells);
  }
}
