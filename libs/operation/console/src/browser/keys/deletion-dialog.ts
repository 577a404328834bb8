import { runOnce } from '../commands.ts';
import { deleteKeys } from '../scan/key-deletion.ts';
import { KeyScan } from '../scan/key-scan.ts';
import type { KeyFilter } from '../scan/key-scan.ts';
import { shown } from '../view/byte-text.ts';
import { button, element, setText } from '../view/dom.ts';
import { count, plural } from '../view/format.ts';

const title = 'Delete keys by pattern';
const examplesMax = 8;

/** Deletes the keys that match a pattern, but only after a preview of that very pattern. */
export class DeletionDialog {
  readonly #pattern = element('input', {
    required: true,
    autocomplete: 'off',
    spellcheck: 'false',
  });
  readonly #status = element('p', { role: 'status' });
  readonly #examples = element('ul');
  readonly #progress = element('progress', { 'aria-label': 'Deleted keys', hidden: true });
  readonly #leave = button('Close', () => this.#stopOrClose());
  readonly #previewButton = element('button', {}, 'Preview');
  readonly #deleteButton = button('Delete all matches', () => void this.#delete(), 'danger');
  readonly #dialog = element('dialog', { class: 'deletion', 'aria-label': title });
  readonly #onChanged: () => void;
  #filter: KeyFilter;
  /** Ends the running preview or deletion. */
  #work = new AbortController();
  /** The number of matches, once the preview is complete. */
  #expected: number | null = null;
  #isDeleting = false;

  constructor(filter: KeyFilter, onChanged: () => void) {
    this.#filter = filter;
    this.#onChanged = onChanged;
    const keys = filter.type === '' ? 'key' : `key of type ${filter.type}`;
    const warning =
      `This deletes every matching ${keys} in database ${filter.database}, ` +
      'also those written after the preview. It cannot be undone.';
    const form = element(
      'form',
      {},
      element('h2', {}, title),
      element('p', {}, warning),
      element('label', {}, element('span', {}, 'Pattern, such as session:*'), this.#pattern),
      this.#status,
      this.#examples,
      this.#progress,
      element('footer', {}, this.#leave, this.#previewButton, this.#deleteButton),
    );
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      void this.#preview();
    });
    this.#pattern.value = filter.pattern;
    this.#pattern.addEventListener('input', () => this.#begin(''));
    this.#dialog.append(form);
    this.#dialog.addEventListener('cancel', (event) => {
      event.preventDefault();
      this.#stopOrClose();
    });
    this.#dialog.addEventListener('close', () => {
      this.#work.abort();
      this.#dialog.remove();
    });
  }

  open(): void {
    document.body.append(this.#dialog);
    this.#dialog.showModal();
    if (this.#filter.pattern === '') this.#begin('');
    else void this.#preview();
  }

  /** A stopped deletion keeps the dialog open, so that the user learns how far it came. */
  #stopOrClose(): void {
    if (this.#isDeleting) this.#work.abort();
    else this.#dialog.close();
  }

  /** Drops the preview, and returns the signal for the next piece of work. */
  #begin(status: string): AbortSignal {
    this.#work.abort();
    this.#work = new AbortController();
    this.#deleteButton.disabled = true;
    this.#examples.replaceChildren();
    setText(this.#status, status);
    return this.#work.signal;
  }

  async #preview(): Promise<void> {
    const signal = this.#begin('Counting …');
    this.#filter = { ...this.#filter, pattern: this.#pattern.value };
    this.#expected = null;
    const scan = new KeyScan(this.#filter);
    let found = 0;
    const show = (keys: readonly string[]): void => {
      signal.throwIfAborted();
      for (const key of keys.slice(0, Math.max(0, examplesMax - found))) {
        this.#examples.append(element('li', {}, shown(key) || '(empty name)'));
      }
      found += keys.length;
      this.#deleteButton.disabled = found === 0;
      setText(this.#status, `Still counting: at least ${plural(found, 'key')} …`);
    };
    try {
      while (!scan.isComplete) await scan.step(show);
      this.#expected = found;
      const text = `Found ${plural(found, 'key')}${found > examplesMax ? ', such as' : ''}:`;
      setText(this.#status, found === 0 ? 'No key matches.' : text);
    } catch (error) {
      if (!signal.aborted) this.#begin(`The preview failed. ${(error as Error).message}`);
    }
  }

  async #delete(): Promise<void> {
    const signal = this.#begin('Deleting …');
    const expected = this.#expected;
    this.#progress.removeAttribute('value');
    this.#setDeleting(true);
    this.#leave.focus();
    const outcome = await deleteKeys({
      scan: new KeyScan(this.#filter),
      send: (commands) => runOnce(this.#filter.database, commands),
      signal,
      onProgress: (deleted) => {
        if (expected !== null) this.#progress.value = deleted / expected;
        const total = expected === null ? 'so far' : `of about ${count(expected)}`;
        setText(this.#status, `Deleting: ${count(deleted)} ${total} …`);
      },
    });
    this.#setDeleting(false);
    setText(this.#status, outcome);
    this.#onChanged();
  }

  #setDeleting(isDeleting: boolean): void {
    this.#isDeleting = this.#pattern.disabled = this.#previewButton.disabled = isDeleting;
    this.#progress.hidden = !isDeleting;
    setText(this.#leave, isDeleting ? 'Stop' : 'Close');
  }
}
