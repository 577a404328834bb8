import type { ToldEvent } from '../live/event-text.ts';
import { element } from '../view/dom.ts';
import { time } from '../view/format.ts';

const shownMax = 12;

/** What happened to the cluster, the newest first. */
export class EventList {
  readonly #list = element('ol', { class: 'events' });
  readonly root = element(
    'section',
    { class: 'panel' },
    element('h2', {}, 'Recent events'),
    this.#list,
  );
  #shown = '';

  show(told: readonly ToldEvent[], nowMs: number): void {
    const events = told.slice(0, shownMax);
    const identity = events.map(({ atMs, text }) => `${atMs} ${text}`).join('\n');
    if (identity === this.#shown) return;
    this.#shown = identity;
    const items = events.map(({ atMs, text, tone }) =>
      element('li', { 'data-tone': tone }, element('time', {}, time(atMs, nowMs)), text),
    );
    const none = element('li', {}, 'No events since the nodes started.');
    this.#list.replaceChildren(...(items.length > 0 ? items : [none]));
  }
}
