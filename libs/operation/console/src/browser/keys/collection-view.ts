import { run } from '../commands.ts';
import type { ConsoleCommand } from '../console-data.ts';
import { byteStringOf, shown, textOf } from '../view/byte-text.ts';
import { button, element } from '../view/dom.ts';
import { openForm } from '../view/form-dialog.ts';
import type { CollectionType, Row } from './value-types.ts';

/** A long element is shown in part; its dialog has all of it. */
const charactersMax = 2_000;

export interface KeyOfUser {
  readonly database: number;
  readonly key: string;
  readonly may: (command: ConsoleCommand) => boolean;
}

/** The elements of a hash, list, set, sorted set or stream, page by page. */
export class CollectionView {
  readonly root: HTMLElement;
  readonly #type: CollectionType;
  readonly #key: KeyOfUser;
  readonly #onChanged: () => void;
  readonly #body = element('tbody');
  readonly #more: HTMLButtonElement;
  #next: string | null;

  constructor(type: CollectionType, key: KeyOfUser, onChanged: () => void) {
    this.#type = type;
    this.#key = key;
    this.#onChanged = onChanged;
    this.#next = type.first;
    this.#more = button('More', () => void this.read());
    const heads = type.columns.map((title) => element('th', { scope: 'col' }, title));
    const actions = element('span', { class: 'hidden' }, 'Actions');
    const head = element('tr', {}, ...heads, element('th', { scope: 'col' }, actions));
    const table = element('table', { class: 'elements' }, element('thead', {}, head), this.#body);
    this.root = element('div', {}, table, this.#more);
  }

  async read(): Promise<void> {
    if (this.#next === null) return;
    const { database, key } = this.#key;
    const from = this.#next;
    const reply = await run(database, ...this.#type.read(key, from));
    const { rows, next } = this.#type.page(reply, from);
    this.#next = next;
    this.#more.hidden = next === null;
    this.#body.append(...rows.map((row) => this.#row(row)));
  }

  #row(row: Row): HTMLElement {
    const { edit, remove } = this.#type;
    const { may } = this.#key;
    const cells = row.map((value) => element('td', {}, shown(value).slice(0, charactersMax)));
    const actions = element('td', { class: 'actions' });
    const name = shown(row[0] ?? '').slice(0, 40);
    const isText = row.every((value) => textOf(value) !== null);
    if (edit !== undefined && may(edit.needs) && isText) {
      const change = button('Edit', () => this.#edit(row));
      change.setAttribute('aria-label', `Edit ${name}`);
      actions.append(change);
    }
    if (may(remove.needs)) {
      const drop = button('Remove', () => this.#remove(row));
      drop.setAttribute('aria-label', `Remove ${name}`);
      actions.append(drop);
    }
    return element('tr', {}, ...cells, actions);
  }

  /** Asks for a new element. */
  add(): void {
    const { columns, entered, add } = this.#type;
    openForm({
      title: 'Add an element',
      fields: entered.map((column) => ({ label: columns[column] ?? '', isLong: column > 0 })),
      action: 'Add',
      submit: (values) => this.#change(add.command, entered, values, []),
    });
  }

  #edit(row: Row): void {
    const { columns, edit } = this.#type;
    if (edit === undefined) return;
    openForm({
      title: `Edit ${shown(row[0] ?? '')}`,
      fields: edit.columns.map((column) => ({
        label: columns[column] ?? '',
        value: textOf(row[column] ?? '') ?? '',
        isLong: true,
      })),
      action: 'Save',
      submit: (values) => this.#change(edit.command, edit.columns, values, row),
    });
  }

  #remove(row: Row): void {
    openForm({
      title: 'Remove this element?',
      text: row.map((value) => shown(value).slice(0, 200)).join(' · '),
      action: 'Remove',
      isDangerous: true,
      submit: (values) => this.#change(this.#type.remove.command, [], values, row),
    });
  }

  /** @param changed the columns that the texts are for */
  async #change(
    command: CollectionType['add']['command'],
    changed: readonly number[],
    texts: readonly string[],
    before: Row,
  ): Promise<void> {
    const row = this.#type.columns.map((_title, column) => {
      const text = texts[changed.indexOf(column)];
      return text === undefined ? (before[column] ?? '') : byteStringOf(text);
    });
    await run(this.#key.database, ...command(this.#key.key, row, before));
    this.#onChanged();
  }
}
