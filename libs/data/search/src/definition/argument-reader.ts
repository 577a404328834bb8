import { CommandError } from '@kiwi/commands';
import { parseDouble } from '@kiwi/datatypes';
import { upperCase } from '../text/fold-case.ts';
import { quoted } from '../text/quoted.ts';

/** No keyword is longer, so a long argument is not converted. */
const keywordBytesMax = 32;

/** Reads the arguments of FT.CREATE in turn. Its errors name the option and its field. */
export class ArgumentReader {
  /** The name of the field that is being read. */
  field: string | null = null;
  private readonly args: readonly string[];
  private at = 0;
  /** A parser tries many keywords on one argument. */
  private lastText = '';
  private lastKeyword = '';

  constructor(args: readonly string[]) {
    this.args = args;
  }

  get remaining(): number {
    return this.args.length - this.at;
  }

  /** A coming argument in capitals, or `''`. */
  keyword(ahead = 0): string {
    const text = this.args[this.at + ahead] ?? '';
    if (text.length > keywordBytesMax) return '';
    if (text !== this.lastText) this.lastKeyword = upperCase((this.lastText = text));
    return this.lastKeyword;
  }

  /** Takes the next argument if it is this keyword. */
  accept(keyword: string): boolean {
    if (this.keyword() !== keyword) return false;
    this.at++;
    return true;
  }

  text(what: string): string {
    const text = this.args[this.at++];
    if (text === undefined) throw this.error(`${what} is missing`);
    return text;
  }

  choice<Choice extends string>(what: string, choices: readonly Choice[]): Choice {
    const keyword = this.keyword();
    const text = this.text(what);
    const choice = choices.find((it) => upperCase(it) === keyword);
    if (choice !== undefined) return choice;
    throw this.error(`${what} must be one of ${choices.join(', ')}, and not ${quoted(text)}`);
  }

  number(what: string, min: number, max: number): number {
    return this.numberWhere(what, 'a number', min, max, Number.isFinite);
  }

  integer(what: string, min: number, max: number): number {
    return this.numberWhere(what, 'an integer', min, max, Number.isInteger);
  }

  /** A count, and then as many arguments. */
  list(option: string, min: number, max: number): string[] {
    const count = this.integer(`the count of ${option}`, min, max);
    if (count > this.remaining) throw this.error(`${option} has fewer than ${count} arguments`);
    return this.args.slice(this.at, (this.at += count));
  }

  error(message: string): CommandError {
    const place = this.field === null ? '' : `Field ${quoted(this.field)}: `;
    return new CommandError(`ERR ${place}${message}`);
  }

  /** The error for a feature of Redis that Kiwi lacks. */
  refusal(feature: string, advice: string): CommandError {
    return this.error(`${feature} is not supported; ${advice}`);
  }

  private numberWhere(
    what: string,
    kind: string,
    min: number,
    max: number,
    isOfKind: (value: number) => boolean,
  ): number {
    const text = this.text(`the value of ${what}`);
    const value = parseDouble(text);
    if (value !== null && isOfKind(value) && value >= min && value <= max) return value;
    throw this.error(`${what} must be ${kind} from ${min} to ${max}, and not ${quoted(text)}`);
  }
}
