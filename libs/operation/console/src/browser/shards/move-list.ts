import type { ConsoleMove, ShardsUpdate } from '../shards-data.ts';
import { element, setText } from '../view/dom.ts';
import { plural } from '../view/format.ts';

const shownMax = 8;

const stages: Readonly<Record<ConsoleMove['stage'], string>> = {
  planned: 'planned',
  copying: '1/3: copying the data',
  copied: '2/3: ready to vote',
  finishing: '3/3: removing the old copy',
};

/** What a rebalance is doing and has left to do. It is hidden in a balanced cluster. */
export class MoveList {
  readonly root: HTMLElement;
  readonly #summary = element('small');
  readonly #list = element('ol', { class: 'moves' });
  #shown = '';

  constructor() {
    const title = element('h2', {}, 'Rebalance ', this.#summary);
    this.root = element('section', { class: 'panel wide', hidden: true }, title, this.#list);
  }

  show({ moves }: ShardsUpdate): void {
    this.root.hidden = moves.length === 0;
    const identity = JSON.stringify(moves);
    if (identity === this.#shown) return;
    this.#shown = identity;
    // A rebalance keeps no state, so one that was interrupted looks like one that runs.
    setText(this.#summary, `${plural(moves.length, 'move')} left for “kiwi rebalance”`);
    this.#list.replaceChildren(...moves.slice(0, shownMax).map(item));
  }
}

function item({ shard, from, to, stage }: ConsoleMove): HTMLElement {
  const way =
    from === null
      ? `to machine ${to}`
      : to === null
        ? `off machine ${from}`
        : `machine ${from} → ${to}`;
  return element(
    'li',
    { class: 'tile', 'data-tone': stage === 'planned' ? 'planned' : 'moving' },
    element('b', {}, `Shard ${shard}`),
    ' ',
    element('span', {}, way),
    ' ',
    element('small', {}, stages[stage]),
  );
}
