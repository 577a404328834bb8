import { run } from '../commands.ts';
import type { CommandReply, ConsoleUpdate } from '../console-data.ts';
import { shown } from '../view/byte-text.ts';
import { element } from '../view/dom.ts';
import { milliseconds, time } from '../view/format.ts';

const shownMax = 10;
const charactersMax = 200;

/** The slow log of the node that serves the page. It is read again when it has a new entry. */
export class SlowCommands {
  readonly root: HTMLElement;
  readonly #content = element('div');
  #latestId: number | null = null;

  constructor() {
    const title = element('h2', {}, 'Slow commands', element('small', {}, ' on this node'));
    this.root = element('section', { class: 'panel' }, title, this.#content);
  }

  async show({ members, atMs }: ConsoleUpdate): Promise<void> {
    const id = members.find(({ isSelf }) => isSelf)?.state?.slowCallId;
    if (id === undefined || id === this.#latestId) return;
    this.#latestId = id;
    try {
      const reply = await run(0, 'SLOWLOG', 'GET', String(shownMax));
      this.#content.replaceChildren(content(Array.isArray(reply) ? reply : [], atMs));
    } catch (error) {
      this.#content.replaceChildren(element('p', { class: 'empty' }, (error as Error).message));
    }
  }
}

function content(calls: readonly CommandReply[], nowMs: number): HTMLElement {
  if (calls.length === 0) {
    return element('p', { class: 'empty' }, 'No command took longer than slowlog-log-slower-than.');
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
