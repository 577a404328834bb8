import { assertServed, isError, run, runAll } from '../commands.ts';
import { keyLink } from '../keys/key-address.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { bytes, plural } from '../view/format.ts';

const shownMax = 10;
/** The number of keys to measure without a request. */
const automaticMax = 1_000;
const pageSize = '500';

interface MeasuredKey {
  readonly key: string;
  readonly bytes: number;
}

/** Measures all keys of database 0 with SCAN and MEMORY USAGE, and shows the largest. */
export class BiggestKeys {
  readonly root: HTMLElement;
  readonly #list = element('ol', { class: 'ranking' });
  readonly #note = element(
    'p',
    { class: 'empty', role: 'status' },
    'To find them, the page asks for the size of every key.',
  );
  readonly #start = button('Measure all keys', () => void this.#measure());
  #hasBegun = false;

  constructor() {
    const title = element('h2', {}, 'Largest keys');
    const content = [title, this.#list, this.#note, this.#start];
    this.root = element('section', { class: 'panel' }, ...content);
  }

  /** @param keys the number of keys in the cluster */
  show(keys: number): void {
    if (this.#hasBegun || keys > automaticMax) return;
    void this.#measure();
  }

  async #measure(): Promise<void> {
    this.#hasBegun = true;
    this.#start.disabled = true;
    let biggest: readonly MeasuredKey[] = [];
    let measured = 0;
    let cursor = '0';
    try {
      do {
        const page = (await run(0, 'SCAN', cursor, 'COUNT', pageSize)) as [string, string[]];
        const keys = page[1];
        const sizes = await runAll(0, keys.map(usage));
        assertServed(sizes);
        const found = keys.flatMap((key, i) => {
          const size = sizes[i];
          return typeof size === 'number' ? [{ key, bytes: size }] : [];
        });
        const refused = sizes.find(isError);
        if (found.length === 0 && refused !== undefined) throw new Error(refused.error);
        biggest = largest([...biggest, ...found]);
        measured += keys.length;
        cursor = page[0];
        this.#list.replaceChildren(...biggest.map(item));
        const soFar = cursor === '0' ? '' : ' so far';
        setText(this.#note, `${plural(measured, 'key')} measured${soFar}`);
      } while (cursor !== '0' && this.root.isConnected);
    } catch (error) {
      const lack = this.#list.childElementCount === 0 ? '' : 'This list is incomplete. ';
      setText(this.#note, lack + (error as Error).message);
    }
    this.#start.disabled = false;
    setText(this.#start, 'Measure again');
  }
}

const usage = (key: string): readonly string[] => ['MEMORY', 'USAGE', key];

/** SCAN may return a key twice. */
function largest(keys: readonly MeasuredKey[]): readonly MeasuredKey[] {
  const distinct = new Map(keys.map((one) => [one.key, one]));
  return [...distinct.values()].sort((a, b) => b.bytes - a.bytes).slice(0, shownMax);
}

const item = ({ key, bytes: size }: MeasuredKey): HTMLElement =>
  element(
    'li',
    {},
    element('a', { href: keyLink(0, key) }, shown(key)),
    element('span', { class: 'amount' }, bytes(size)),
  );
