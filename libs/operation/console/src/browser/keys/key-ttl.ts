import { assertServed, isError, runAll } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';
import { hasType, sendEdit } from '../edits/send-edit.ts';
import { button, element, setText } from '../view/dom.ts';
import { openForm } from '../view/form-dialog.ts';
import { duration } from '../view/format.ts';
import { ConflictError } from '../view/submission.ts';
import type { Submit } from '../view/submission.ts';
import { quoted } from '../view/value-text.ts';
import type { OpenKey } from './open-key.ts';

/** The TTL of a key. It updates itself in place, so that unsaved text beside it stays. */
export class KeyTtl {
  readonly text = element('span');
  readonly #set = button('Set TTL', () => this.#askToSet());
  readonly #remove = button('Remove TTL', () => this.#askToRemove());
  readonly actions = [this.#set, this.#remove];
  readonly #open: OpenKey;
  /** The reply of PEXPIRETIME, which unlike the TTL changes only by a write. */
  #deadline: CommandReply = null;

  constructor(open: OpenKey) {
    this.#open = open;
  }

  async read(): Promise<void> {
    const { database, key, may } = this.#open;
    const [deadline = null, ttl] = await runAll(database, [
      ['PEXPIRETIME', key],
      ['PTTL', key],
    ]);
    assertServed([deadline, ttl]);
    this.#deadline = deadline;
    setText(this.text, isError(ttl) ? 'has an unknown TTL' : ttlText(Number(ttl)));
    this.#set.hidden = isError(deadline) || !may('expire');
    this.#remove.hidden = isError(deadline) || !may('persist') || deadline === -1;
  }

  #askToSet(): void {
    openForm({
      title: 'When does this key expire?',
      text: `${quoted(this.#open.key)} ${this.text.textContent}.`,
      fields: [{ label: 'Seconds from now' }],
      action: 'Save',
      submit: this.#submit((text) => ['EXPIRE', this.#open.key, secondsOf(text)]),
    });
  }

  #askToRemove(): void {
    openForm({
      title: 'Remove the TTL?',
      text: `${quoted(this.#open.key)} will never expire.`,
      action: 'Remove TTL',
      submit: this.#submit(() => ['PERSIST', this.#open.key]),
    });
  }

  #submit(commandOf: (text: string) => Command): Submit {
    const { key, type } = this.#open;
    const checks = [hasType(key, type), { command: ['PEXPIRETIME', key], reply: this.#deadline }];
    return async ([text = '']) => {
      await sendEdit(this.#open, { checks, commands: [commandOf(text)] }, async () => {
        await this.read();
        const override = { label: 'Overwrite', submit: this.#submit(commandOf) };
        return new ConflictError(`The TTL has changed: the key ${this.text.textContent}.`, {
          override,
        });
      });
      await this.read().catch(() => setText(this.text, 'has a changed TTL'));
    };
  }
}

const ttlText = (ms: number): string =>
  ms >= 0 ? `expires in ${duration(ms)}` : ms === -1 ? 'never expires' : 'no longer exists';

/** EXPIRE deletes the key for 0 or less, although -1 is what TTL reports for "never". */
function secondsOf(text: string): string {
  const seconds = /^0*([1-9]\d*)$/.exec(text.trim())?.[1];
  if (seconds !== undefined) return seconds;
  throw new Error('Enter a whole number of seconds, 1 or more. A key without a TTL never expires.');
}
