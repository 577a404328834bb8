import type { Command } from '../commands.ts';
import { shown } from '../view/byte-text.ts';

const linesMax = 200;
const lineLengthMax = 10_000;

const beforeSecret = /^(auth2?|setuser|requirepass|(master|primary)auth|-a|--pass)$/i;
const secretSetting = /pass|secret|auth|user|rename/i;
const urlWithPassword = /:\/\/[^/@:]*:[^/@]*@/;

/**
 * The command up to its first password, or null if it has none. This goes by words and not by
 * their positions, because a mistyped command contains the same password.
 */
export function redacted(command: Command): string | null {
  const name = command[0]?.toLowerCase();
  const at = command.findIndex((word, i) => {
    const previous = command[i - 1] ?? '';
    if (beforeSecret.test(previous) || urlWithPassword.test(word)) return true;
    if (name === 'hello') return i > 1;
    if (name === 'acl') return /^[<>#!]/.test(word);
    return name === 'config' && (secretSetting.test(previous) || word.includes('='));
  });
  return at < 0 ? null : [...command.slice(0, at).map(shown), '(redacted)'].join(' ');
}

/** The lines that a user has entered in this tab, without those that contain a password. */
export class CommandHistory {
  readonly #name: string;
  #lines: readonly string[] = [];
  /** How many lines the user has gone back. */
  #back = 0;
  #draft = '';

  constructor(user: string) {
    this.#name = `kiwi-history:${user}`;
    try {
      this.#lines = sessionStorage.getItem(this.#name)?.split('\n') ?? [];
    } catch {
      // A browser may forbid storage. Then the history lasts until a reload.
    }
  }

  add(line: string, command: Command): void {
    this.#back = 0;
    this.#draft = '';
    if (redacted(command) !== null || line.length > lineLengthMax) return;
    this.#lines = [...this.#lines.filter((other) => other !== line), line].slice(-linesMax);
    try {
      sessionStorage.setItem(this.#name, this.#lines.join('\n'));
    } catch {
      // The storage is forbidden or full.
    }
  }

  /** The next older (1) or newer (-1) line. After the newest comes what the user was typing. */
  move(step: 1 | -1, typed: string): string {
    if (this.#back === 0) this.#draft = typed;
    this.#back = Math.max(0, Math.min(this.#lines.length, this.#back + step));
    return this.#lines[this.#lines.length - this.#back] ?? this.#draft;
  }
}
