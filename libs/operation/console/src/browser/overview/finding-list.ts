import type { StreamUpdate } from '../console-data.ts';
import { element, setText } from '../view/dom.ts';

/** All findings of the cluster. It is hidden without any. */
export class FindingList {
  readonly #list = element('ul', { class: 'events' });
  readonly root = element(
    'section',
    { class: 'panel wide', hidden: '' },
    element('h2', {}, 'Findings'),
    this.#list,
  );

  show({ findings }: StreamUpdate): void {
    const texts = findings.map(({ what, why, advice }) => `${what} ${why} ${advice}`);
    const list = this.#list;
    this.root.hidden = texts.length === 0;
    while (list.children.length > texts.length) list.lastChild?.remove();
    for (const [i, text] of texts.entries()) {
      setText((list.children[i] ?? list.appendChild(element('li'))) as HTMLElement, text);
    }
  }
}
