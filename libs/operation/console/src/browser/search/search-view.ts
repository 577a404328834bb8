import { itemsOf, pairsOf, run } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { keyLink } from '../keys/key-address.ts';
import { byteStringOf, shown } from '../view/byte-text.ts';
import { element, setText } from '../view/dom.ts';
import { bytes, count } from '../view/format.ts';
import { editableOf } from '../view/value-text.ts';

const start = '#/search';
const hitsMax = 20;
const valueLengthMax = 300;

/** Runs FT.SEARCH. The address bar has the index and the query, so that a link repeats it. */
export class SearchView {
  readonly root: HTMLElement;
  readonly #index = element('select', { 'aria-label': 'Index' });
  readonly #query = element('input', {
    type: 'search',
    'aria-label': 'Query',
    placeholder: 'words @tag:{a|b} @number:[1 10]',
  });
  readonly #summary = element('p', { role: 'status' });
  readonly #problem = element('p', { class: 'problem', role: 'alert' });
  readonly #hits = element('div');
  /** Counts the searches, so that a slow one cannot replace a later one. */
  #searches = 0;

  constructor() {
    const submit = element('button', { class: 'primary' }, 'Search');
    const form = element('form', { role: 'search' }, this.#index, this.#query, submit);
    this.#index.addEventListener('change', () => this.#go());
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#go();
    });
    const parts = [form, this.#problem, this.#summary, this.#hits];
    this.root = element('div', { class: 'search' }, ...parts);
  }

  /** Shows what the address bar says. */
  show(): void {
    const search = ++this.#searches;
    const finish = (summary: string, problem: string, ...hits: readonly Node[]) => {
      if (search !== this.#searches) return;
      setText(this.#summary, summary);
      setText(this.#problem, problem);
      this.#hits.replaceChildren(...hits);
    };
    const address = new URLSearchParams(location.hash.slice(start.length + 1));
    this.#query.value = address.get('query') ?? '';
    finish('Searching …', '');
    this.#search(address.get('index'), this.#query.value.trim() || '*').then(
      ([summary, ...hits]) => finish(summary, '', ...hits),
      (error: Error) => finish('', shown(error.message)),
    );
  }

  #go(): void {
    const address = new URLSearchParams({ index: this.#index.value, query: this.#query.value });
    const hash = `${start}?${address.toString()}`;
    if (location.hash === hash) this.show();
    else location.hash = hash;
  }

  async #search(wanted: string | null, query: string): Promise<[string, ...Node[]]> {
    const names = itemsOf(await run(0, 'FT._LIST'))
      .map(String)
      .sort();
    const options = names.map((name) => element('option', { value: name }, shown(name)));
    this.#index.replaceChildren(...options);
    const index = wanted ?? names[0];
    if (index === undefined) return ['There is no index. FT.CREATE makes one.'];
    this.#index.value = index;
    const limit = ['LIMIT', '0', String(hitsMax), 'DIALECT', '2'];
    const [total, ...hits] = itemsOf(
      await run(0, 'FT.SEARCH', index, byteStringOf(query), ...limit),
    );
    const info = new Map(pairsOf(itemsOf(await run(0, 'FT.INFO', index))));
    const failures = Number(info.get('hash_indexing_failures'));
    const summary = [
      `Found ${count(Number(total))} of ${count(Number(info.get('num_docs')))}.`,
      Number(total) > hitsMax ? `These are the first ${hitsMax}.` : [],
      failures > 0 ? `Not indexed: ${count(failures)}. FT.INFO says why.` : [],
    ];
    return [summary.flat().join(' '), ...(hits.length > 0 ? [tableOf(hits)] : [])];
  }
}

function tableOf(hits: readonly CommandReply[]): HTMLElement {
  const heads = ['Key', 'Content'].map((title) => element('th', { scope: 'col' }, title));
  const rows = pairsOf(hits).map(([key, fields]) => {
    const lines = pairsOf(itemsOf(fields)).map(([name, value]) => lineOf(name, String(value)));
    const link = element('a', { href: keyLink(0, key) }, shown(key));
    return element('tr', {}, element('td', {}, link), element('td', {}, lines.join('\n')));
  });
  const head = element('thead', {}, element('tr', {}, ...heads));
  return element('table', { class: 'elements' }, head, element('tbody', {}, ...rows));
}

/** A value that is no text is usually a vector, whose bytes tell nobody anything. */
function lineOf(name: string, value: string): string {
  const text = editableOf(value) ?? `(${bytes(value.length)})`;
  const short = text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)} …` : text;
  return name === '$' ? short : `${shown(name)}: ${short}`;
}
