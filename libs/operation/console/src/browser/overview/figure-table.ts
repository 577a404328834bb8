import { element, setText } from '../view/dom.ts';

type Columns<Column extends string> = readonly (readonly [name: Column, title: string])[];

/** A panel with a table of members or machines. `first` is the column that names them. */
export function figureTable(
  heading: string,
  first: string,
  columns: Columns<string>,
  body: HTMLElement,
): HTMLElement {
  const heads = [[first.toLowerCase(), first], ...columns].map(([name, title = '']) =>
    element('th', { scope: 'col', class: `column-${name}` }, title),
  );
  const head = element('thead', {}, element('tr', {}, ...heads));
  const table = element('table', { class: 'members' }, head, body);
  return element('section', { class: 'panel wide' }, element('h2', {}, heading), table);
}

/** The cells of a row, and a function that changes their texts. A `load` has its line beside it. */
export function figureCells<Column extends string>(
  prefix: string,
  columns: Columns<Column>,
  line: Node | string = '',
) {
  const texts = columns.map(() => element('span'));
  const cells = columns.map(([name, title], i) => {
    const attributes = { class: `${prefix}-${name}`, 'data-title': title };
    return element('td', attributes, texts[i] ?? '', name === 'load' ? line : '');
  });
  const show = (figures: Readonly<Record<Column, string>>): void =>
    columns.forEach(([name], i) => setText(texts[i] as HTMLElement, figures[name]));
  return { cells, show };
}
