import { itemsOf, pairsOf } from '../commands.ts';
import type { CommandReply } from '../console-data.ts';

export interface CommandDoc {
  readonly syntax: string;
  readonly summary: string;
  /** The subcommands or keywords that can follow the name. */
  readonly words: readonly string[];
  /** The number of words at the start, such as the name and a key, that are never keywords. */
  readonly fixed: number;
}

type Fields = ReadonlyMap<string, CommandReply>;

const fieldsOf = (reply: CommandReply = null): Fields => new Map(pairsOf(itemsOf(reply)));
const argumentsOf = (fields: Fields): Fields[] =>
  itemsOf(fields.get('arguments') ?? null).map((one) => fieldsOf(one));
const hasFlag = (argument: Fields, flag: string): boolean =>
  itemsOf(argument.get('flags') ?? null).includes(flag);
const wordsOf = (line: string): string[] => line.trimStart().toUpperCase().split(/\s+/);

/** Hints and completions from the reply to COMMAND DOCS. */
export class CommandDocs {
  readonly #docs = new Map<string, CommandDoc>();
  readonly #names: readonly string[];

  constructor(reply: CommandReply) {
    this.#names = this.#read(reply);
  }

  /** The command or subcommand with which a line begins. */
  find(line: string): CommandDoc | undefined {
    const [name = '', second = ''] = wordsOf(line);
    return this.#docs.get(`${name} ${second}`) ?? this.#docs.get(name);
  }

  /** The words that the last word of a line can become, in order. */
  completions(line: string): readonly string[] {
    const words = wordsOf(line);
    const last = words.pop() ?? '';
    if (words.length === 0 && last === '') return [];
    const doc = this.find(words.join(' '));
    if (doc !== undefined && words.length < doc.fixed) return [];
    const candidates = words.length === 0 ? this.#names : (doc?.words ?? []);
    return candidates.filter((word) => word.startsWith(last)).sort();
  }

  /** Returns the last word of each name. */
  #read(reply: CommandReply | undefined): string[] {
    return [...fieldsOf(reply)].map(([id, description]) => {
      const name = id.toUpperCase().split('|');
      const fields = fieldsOf(description);
      const args = argumentsOf(fields);
      const free = args.findIndex((one) => hasFlag(one, 'optional') || tokensOf(one).length > 0);
      this.#docs.set(name.join(' '), {
        syntax: [...name, ...args.map(syntaxOf)].join(' '),
        summary: String(fields.get('summary') ?? ''),
        words: [...this.#read(fields.get('subcommands')), ...new Set(args.flatMap(tokensOf))],
        fixed: name.length + Math.max(0, free),
      });
      return name.at(-1) ?? '';
    });
  }
}

/** The line with its last word completed as far as the candidates agree. */
export function completed(line: string, candidates: readonly string[]): string {
  const start = line.lastIndexOf(' ') + 1;
  let [common = ''] = candidates;
  if (candidates.length === 1) return `${line.slice(0, start)}${common} `;
  while (!candidates.every((word) => word.startsWith(common))) common = common.slice(0, -1);
  return start + common.length > line.length ? line.slice(0, start) + common : line;
}

function tokensOf(argument: Fields): string[] {
  const token = argument.get('token');
  return [...(token ? [String(token)] : []), ...argumentsOf(argument).flatMap(tokensOf)];
}

function syntaxOf(argument: Fields): string {
  const type = argument.get('type');
  const token = argument.get('token');
  const isOptional = hasFlag(argument, 'optional');
  const parts = argumentsOf(argument).map(syntaxOf);
  let value = parts.join(type === 'oneof' ? ' | ' : ' ') || String(argument.get('display_text'));
  if (type === 'oneof' && (token || !isOptional)) value = `<${value}>`;
  let text = type === 'pure-token' ? String(token) : token ? `${String(token)} ${value}` : value;
  if (hasFlag(argument, 'multiple')) {
    text += ` [${hasFlag(argument, 'multiple_token') ? text : value} ...]`;
  }
  return isOptional ? `[${text}]` : text;
}
