import { run } from '../commands.ts';
import type { Edit } from '../edit-data.ts';
import type { SeenElement } from '../edits/element-edits.ts';
import { sendEdit } from '../edits/send-edit.ts';
import { byteStringOf } from '../view/byte-text.ts';
import { openForm } from '../view/form-dialog.ts';
import { ConflictError } from '../view/submission.ts';
import type { Submit } from '../view/submission.ts';
import { editedValue, quoted, shownValue } from '../view/value-text.ts';
import type { OpenKey } from './open-key.ts';
import { lookedUp } from './value-types.ts';
import type { CollectionType } from './value-types.ts';

const excerptCharactersMax = 1_000;

interface Change {
  readonly edit: (seen: SeenElement, text: string) => Edit;
  readonly notice: string;
  /** The label of the button that goes on after a conflict. */
  readonly override: string;
}

/** Adds, changes and removes the elements of a collection. */
export class ElementDialogs {
  readonly #open: OpenKey;
  readonly #type: CollectionType;
  readonly #length: number | null;

  constructor(open: OpenKey, type: CollectionType, length: number | null) {
    this.#open = open;
    this.#type = type;
    this.#length = length;
  }

  add(): void {
    const { nouns, entered, add } = this.#type;
    openForm({
      title: `New ${nouns[0]}`,
      fields: entered.map(fieldOf),
      action: 'Add',
      submit: async (texts) => {
        const values = texts.map(byteStringOf);
        await sendEdit(this.#open, add.edit(this.#open.key, ...values), async () => {
          const now = await this.#read(values[0] ?? '');
          const details = now === null ? {} : { current: shownValue(now.value) };
          return new ConflictError(`This ${nouns[0]} exists already.`, details);
        });
        this.#open.reload('Added.');
      },
    });
  }

  change(one: SeenElement): void {
    const { nouns, columns, change } = this.#type;
    if (change === undefined) return;
    openForm({
      title: `Edit the ${nouns[0]} ${this.#nameOf(one)}`,
      fields: [{ ...fieldOf(columns[1] ?? ''), value: shownValue(one.value) }],
      action: 'Save',
      submit: this.#submit(one, {
        edit: (seen, text) => change.edit(this.#open.key, seen, editedValue(one.value, text)),
        notice: 'Saved.',
        override: 'Overwrite',
      }),
    });
  }

  remove(one: SeenElement): void {
    const { nouns, columns, remove } = this.#type;
    const { key, type } = this.#open;
    const noun = type === 'stream' ? 'whole entry' : nouns[0];
    const parts = [`This removes the ${noun} ${this.#nameOf(one)} from ${quoted(key)}.`];
    if (columns[1]) parts.push(`${columns[1]}:\n${shownValue(one.value, excerptCharactersMax)}`);
    if (this.#length === 1 && type !== 'stream') {
      parts.push(`It is the last ${noun}, so the key is deleted too.`);
    }
    openForm({
      title: `Remove this ${nouns[0]}?`,
      text: parts.join('\n\n'),
      action: 'Remove',
      isDangerous: true,
      submit: this.#submit(one, {
        edit: (seen) => remove.edit(key, seen),
        notice: 'Removed.',
        override: 'Remove anyway',
      }),
    });
  }

  #submit(seen: SeenElement, change: Change): Submit {
    return async ([text = '']) => {
      await sendEdit(this.#open, change.edit(seen, text), () => this.#conflict(seen, change));
      this.#open.reload(change.notice);
    };
  }

  async #conflict({ name }: SeenElement, change: Change): Promise<ConflictError> {
    const [noun] = this.#type.nouns;
    const now = await this.#read(name);
    if (now === null) return new ConflictError(`This ${noun} no longer exists.`);
    const current = shownValue(now.value);
    if (this.#open.type === 'list') {
      const message = `The list has changed, so index ${name} may be another element now.`;
      return new ConflictError(message, { current });
    }
    const override = { label: change.override, submit: this.#submit(now, change) };
    return new ConflictError(`This ${noun} has changed since you read it.`, { current, override });
  }

  async #read(name: string): Promise<SeenElement | null> {
    const { database, key } = this.#open;
    const { lookup } = this.#type;
    if (lookup === undefined) return null;
    const value = await run(database, lookup, key, name);
    return value === null ? null : lookedUp(lookup, key, name, String(value));
  }

  #nameOf({ name }: SeenElement): string {
    return this.#open.type === 'list' ? `at index ${name}` : quoted(name);
  }
}

const fieldOf = (label: string) => ({ label, isLong: label === 'Value' || label === 'Element' });
