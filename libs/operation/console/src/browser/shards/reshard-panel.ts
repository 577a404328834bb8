import type { ConsoleResharding, ShardsUpdate } from '../shards-data.ts';
import { element, setAttributes, setText } from '../view/dom.ts';
import { count } from '../view/format.ts';
import { fromTo } from './names.ts';

const phases: Readonly<Record<ConsoleResharding['phase'], string>> = {
  preparing: 'The shards are being prepared',
  moving: 'Slots are moving',
  retiring: 'The empty shards are being retired',
  stopping: 'The change was stopped, and its open moves end',
};

/** How far a change of the number of shards has come. It is hidden while none runs. */
export class ReshardPanel {
  readonly root: HTMLElement;
  readonly #summary = element('small');
  readonly #bar = element('progress', { 'aria-label': 'Slots that have moved' });
  readonly #state = element('p');

  constructor() {
    const title = element('h2', {}, 'Resharding ', this.#summary);
    const attributes = { class: 'panel wide resharding', hidden: true };
    this.root = element('section', attributes, title, this.#bar, this.#state);
  }

  show({ resharding }: ShardsUpdate): void {
    this.root.hidden = resharding === null;
    if (resharding === null) return;
    const { phase, slotsMoved, slotsLeft } = resharding;
    const slots = slotsMoved + slotsLeft;
    setText(this.#summary, fromTo(resharding));
    setAttributes(this.#bar, { max: String(slots || 1), value: String(slotsMoved) });
    setText(
      this.#state,
      `${phases[phase]}. ${count(slotsMoved)} of ${count(slots)} slots have moved.`,
    );
  }
}
