import { run } from '../commands.ts';
import { consoleClientName } from '../console-data.ts';
import type { CommandReply } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { element, setText } from '../view/dom.ts';
import { milliseconds, time } from '../view/format.ts';

const shownMax = 10;
/** The newest entries may all be the console's own. */
const readMax = 1_000;
const charactersMax = 200;

/** The slow log without the console's own requests. It is read again when it has a new entry. */
export class SlowCommands {
  readonly root: HTMLElement;
  readonly #content = element('div');
  readonly #scope = element('small');
  #version: string | null = null;
  #isReading = false;

  constructor() {
    const title = element('h2', {}, 'Slow commands ', this.#scope);
    this.root = element('section', { class: 'panel' }, title, this.#content);
  }

  /**
   * @param version changes whenever the reply may
   * @param scope says whose commands these are
   * @param hasGaps whether processes are known to be missing, which `scope` must say
   */
  async show(version: string, atMs: number, scope: string, hasGaps = false): Promise<void> {
    setText(this.#scope, scope);
    if (version === this.#version || this.#isReading) return;
    this.#version = version;
    this.#isReading = true;
    const options = hasGaps ? ['REACHABLE'] : [];
    try {
      const reply = await run(0, 'SLOWLOG', 'GET', ...options, String(readMax));
      const calls = (reply as readonly (readonly CommandReply[])[]).filter(
        ([, , , , , clientName]) => clientName !== consoleClientName,
      );
      this.#content.replaceChildren(content(calls.slice(0, shownMax), atMs));
    } catch (error) {
      this.#content.replaceChildren(element('p', { class: 'empty' }, (error as Error).message));
    }
    this.#isReading = false;
  }
}

function content(calls: readonly CommandReply[], nowMs: number): HTMLElement {
  if (calls.length === 0) {
    return element('p', { class: 'empty' }, 'The slow log has no command of another client.');
  }
  const items = calls.map((call) => {
    const [, atS, microseconds, args, client] = call as readonly CommandReply[];
    const words = (args as readonly string[]).map((arg) => shown(arg)).join(' ');
    return element(
      'li',
      { title: `from ${String(client)}` },
      element('time', {}, time(Number(atS) * 1000, nowMs)),
      element('code', {}, words.slice(0, charactersMax)),
      element('span', { class: 'amount' }, milliseconds(Number(microseconds) / 1000)),
    );
  });
  return element('ol', { class: 'ranking' }, ...items);
}
