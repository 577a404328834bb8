import { button, element, setText } from './dom.ts';

interface TablePage {
  readonly rows: readonly HTMLElement[];
  /** Where the next page begins, or null. */
  readonly next: string | null;
}

type Cell = Node | string;

export const tableRow = (...cells: readonly Cell[]): HTMLElement =>
  element('tr', {}, ...cells.map((cell) => element('td', {}, cell)));

function table(titles: readonly Cell[], rows: readonly HTMLElement[]): HTMLTableElement {
  const heads = titles.map((title) => element('th', { scope: 'col' }, title));
  const head = element('thead', {}, element('tr', {}, ...heads));
  return element('table', { class: 'elements' }, head, element('tbody', {}, ...rows));
}

/** A table with its first page, and a button that appends the next one. */
export async function pagedTable(
  titles: readonly Cell[],
  first: string,
  read: (from: string) => Promise<TablePage>,
): Promise<HTMLElement> {
  let page = await read(first);
  let isReading = false;
  const content = table(titles, page.rows);
  const problem = element('p', { class: 'problem', role: 'alert' });
  const more = button('More', () => void readMore(), 'more');
  more.hidden = page.next === null;
  async function readMore(): Promise<void> {
    if (isReading || page.next === null) return;
    isReading = true;
    try {
      page = await read(page.next);
      content.tBodies[0]?.append(...page.rows);
      more.hidden = page.next === null;
      setText(problem, '');
    } catch (error) {
      setText(problem, (error as Error).message);
    }
    isReading = false;
  }
  return element('div', {}, content, problem, more);
}
