import { run } from '../commands.ts';
import type { Command } from '../commands.ts';
import { button, element, setText } from '../view/dom.ts';
import { CommandDocs, completed } from './command-docs.ts';
import { CommandHistory } from './command-history.ts';
import { parseLine } from './command-text.ts';

const completionsMax = 24;
const usage = 'Tab completes a word. ↑ and ↓ go through the history.';

/** The field in which a command is typed, with its history, hints and completions. */
export class CommandInput {
  readonly root: HTMLElement;
  readonly prompt = element('code');
  readonly #field = element('input', {
    'aria-label': 'Command',
    'aria-describedby': 'command-hint',
    autocomplete: 'off',
    autocapitalize: 'off',
    autocorrect: 'off',
    spellcheck: 'false',
  });
  readonly #problem = element('p', { class: 'problem', role: 'alert' });
  readonly #syntax = element('code');
  readonly #summary = element('p', {}, usage);
  readonly #completions = element('div', { role: 'group', 'aria-label': 'Completions' });
  readonly #history: CommandHistory;
  #docs: CommandDocs | null = null;

  /** @param enter returns false if it cannot take a command yet */
  constructor(user: string, enter: (line: string, command: Command) => boolean) {
    this.#history = new CommandHistory(user);
    const row = element('div', { class: 'prompt' }, this.prompt, this.#field);
    const hint = element('div', { id: 'command-hint' }, this.#syntax, this.#summary);
    this.root = element('form', {}, row, this.#problem, hint, this.#completions);
    this.root.addEventListener('submit', (event) => {
      event.preventDefault();
      const line = this.#field.value;
      const command = parseLine(line);
      if (command === null) return this.#refuse('Close each quote, and put a space after it.');
      if (command.length === 0) return;
      if (!enter(line, command)) return this.#refuse('The previous command is still running.');
      this.#history.add(line, command);
      this.#set('');
    });
    this.#field.addEventListener('input', () => this.#changed());
    this.#field.addEventListener('keydown', (event) => this.#pressed(event));
    this.#field.addEventListener('paste', (event) => {
      // The browser would join the lines, and make the second command arguments of the first.
      if (!/[\r\n]/.test(event.clipboardData?.getData('text').trim() ?? '')) return;
      event.preventDefault();
      this.#refuse('Paste one line at a time. In double quotes, \\n is a line break.');
    });
  }

  async show(): Promise<void> {
    this.#field.focus();
    try {
      this.#docs ??= new CommandDocs(await run(0, 'COMMAND', 'DOCS'));
      this.#suggest();
    } catch (error) {
      setText(this.#summary, `There are no hints or completions. ${(error as Error).message}`);
    }
  }

  #pressed(event: KeyboardEvent): void {
    if (event.isComposing || event.shiftKey || event.ctrlKey || event.altKey) return;
    const { value, selectionStart } = this.#field;
    let next = value;
    if (event.key === 'ArrowUp') next = this.#history.move(1, value);
    else if (event.key === 'ArrowDown') next = this.#history.move(-1, value);
    else if (event.key === 'Tab' && selectionStart === value.length && !value.endsWith(' ')) {
      next = completed(value, this.#candidates());
    }
    // With nothing to complete, Tab leaves the field as usual.
    if (next === value) return;
    event.preventDefault();
    this.#set(next);
  }

  #candidates(): readonly string[] {
    const { value } = this.#field;
    return parseLine(value) === null ? [] : (this.#docs?.completions(value) ?? []);
  }

  #refuse(reason: string): void {
    setText(this.#problem, reason);
  }

  #set(line: string): void {
    this.#field.value = line;
    this.#changed();
  }

  #changed(): void {
    setText(this.#problem, '');
    this.#suggest();
  }

  #suggest(): void {
    if (this.#docs === null) return;
    const doc = this.#docs.find(this.#field.value);
    setText(this.#syntax, doc?.syntax ?? '');
    setText(this.#summary, doc?.summary ?? usage);
    const words = this.#candidates();
    const choices = words.slice(0, completionsMax).map((word) =>
      button(word, () => {
        this.#field.focus();
        this.#set(completed(this.#field.value, [word]));
      }),
    );
    this.#completions.replaceChildren(...choices, words.length > completionsMax ? '…' : '');
  }
}
