import { isError, runOnce } from '../commands.ts';
import type { Command } from '../commands.ts';
import { element, setText } from '../view/dom.ts';
import { openForm } from '../view/form-dialog.ts';
import { redacted } from './command-history.ts';
import { CommandInput } from './command-input.ts';
import { refusalOf, warningOf } from './command-rules.ts';
import { replyText } from './command-text.ts';

const entriesMax = 100;
const echoLengthMax = 1_000;
/** The list of slow commands hides the page's own client name. Every user may send HELLO. */
const naming = ['HELLO', '2', 'SETNAME', 'kiwi-command-line'];

/** Runs typed commands as the user of the page, one at a time, and shows their replies. */
export class CommandLine {
  readonly root: HTMLElement;
  readonly #log = element('div', { role: 'log', 'aria-label': 'Replies', tabindex: '0' });
  readonly #input: CommandInput;
  /** No connection lasts, so the page remembers SELECT. */
  #database = 0;
  #isRunning = false;

  constructor(user: string) {
    this.#input = new CommandInput(user, (line, command) => this.#enter(line, command));
    this.root = element('div', { class: 'command-line' }, this.#log, this.#input.root);
    this.#select(0);
  }

  show(): void {
    this.#log.scrollTop = this.#log.scrollHeight;
    void this.#input.show();
  }

  #select(database: number): void {
    this.#database = database;
    setText(this.#input.prompt, `db ${database}>`);
  }

  #enter(line: string, command: Command): boolean {
    if (this.#isRunning) return false;
    const text = redacted(command) ?? line;
    const echo = text.length > echoLengthMax ? `${text.slice(0, echoLengthMax)} …` : text;
    const output = element('pre');
    const typed = element('code', {}, `${this.#input.prompt.textContent} ${echo}`);
    this.#log.append(element('div', {}, typed, output));
    if (this.#log.childElementCount > entriesMax) this.#log.firstElementChild?.remove();

    const refusal = refusalOf(command);
    const warning = warningOf(command, this.#database);
    if (refusal !== undefined) this.#print(output, refusal, true);
    else if (warning === undefined) void this.#run(command, output);
    else {
      this.#print(output, 'Not confirmed, so not run.');
      openForm({
        title: `Run ${echo}?`,
        text: warning,
        action: 'Run',
        isDangerous: true,
        submit: async () => void this.#run(command, output),
      });
    }
    return true;
  }

  async #run(command: Command, output: HTMLElement): Promise<void> {
    this.#isRunning = true;
    this.#print(output, 'Running …');
    const isSelect = command[0]?.toLowerCase() === 'select';
    try {
      // SELECT must also lead out of a database that the user may no longer use.
      const [, reply = null] = await runOnce(isSelect ? 0 : this.#database, [naming, command]);
      if (isSelect && reply === 'OK') this.#select(Number(command[1]));
      this.#print(output, replyText(command, reply), isError(reply));
    } catch (error) {
      this.#print(output, `${(error as Error).message} The command may have run.`, true);
    }
    this.#isRunning = false;
  }

  #print(output: HTMLElement, text: string, isProblem = false): void {
    setText(output, text);
    output.classList.toggle('problem', isProblem);
    this.#log.scrollTop = this.#log.scrollHeight;
  }
}
