import type { Uint64 } from '@kiwi/datatypes';
import { CommandError } from '../table/command-error.ts';
import { newIdArgument } from './id-arguments.ts';
import { TrimArguments } from './trim-arguments.ts';

const wrong = (what: string) => new CommandError(`ERR syntax error, ${what}`);
const twoProducers = wrong('IDMP/IDMPAUTO specified multiple times');
const emptyProducer = wrong('IDMP requires a non-empty producer ID');
const emptyAutomaticProducer = wrong('IDMPAUTO requires a non-empty producer ID');
const emptyMessage = wrong('IDMP requires a non-empty idempotent ID');
const producerWithId = wrong('IDMP/IDMPAUTO can be used only with auto-generated IDs');

/** The id argument. Null for `*`; `seq` is null for `ms-*`. */
export type NewId = { readonly ms: Uint64; readonly seq: Uint64 | null } | null;

/** Who sends an idempotent message. */
interface Sender {
  readonly producer: string;
  /** The name of the message. Null: it follows from the fields. */
  readonly message: string | null;
}

/** The arguments of XADD. */
export interface AddArguments {
  readonly id: NewId;
  readonly trim: TrimArguments;
  readonly mayCreate: boolean;
  readonly sender: Sender | null;
  /** Position of the first field. */
  readonly fields: number;
}

/**
 * @param isLater whether the options of Redis 8 are known
 * @param isReplicated whether a Redis has added the entry, so that an idempotent one has an id
 */
export function addArguments(
  args: readonly string[],
  isLater: boolean,
  isReplicated: boolean,
): AddArguments {
  const trim = new TrimArguments(isLater);
  let mayCreate = true;
  let sender: Sender | null = null;
  let id: NewId = null;
  let at = 2;
  while (at < args.length) {
    const text = args[at] as string;
    if (text === '*') break;
    const next = trim.read(args, at);
    if (next !== at) {
      at = next;
      continue;
    }
    const word = text.toLowerCase();
    const values = isLater ? senderValuesOf(word) : 0;
    if (word === 'nomkstream') mayCreate = false;
    else if (values > 0 && at + values < args.length) {
      if (sender !== null) throw twoProducers;
      sender = senderOf(args.slice(at + 1, at + 1 + values));
    } else {
      id = newIdArgument(text);
      if (sender !== null && !isReplicated) throw producerWithId;
      break;
    }
    at += 1 + values;
  }
  trim.check();
  return { id, trim, mayCreate, sender, fields: at + 1 };
}

/** Whether only the options of Redis 8 make a call valid. */
export function hasLaterOptions(args: readonly string[]): boolean {
  const isValid = (isLater: boolean) => {
    try {
      addArguments(args, isLater, true);
      return true;
    } catch (error) {
      if (error instanceof CommandError) return false;
      throw error;
    }
  };
  return !isValid(false) && isValid(true);
}

/** The number of values after a word that names a sender; 0 for any other word. */
function senderValuesOf(word: string): number {
  if (word === 'idmp') return 2;
  return word === 'idmpauto' ? 1 : 0;
}

function senderOf([producer = '', message]: readonly string[]): Sender {
  if (producer === '') throw message === undefined ? emptyAutomaticProducer : emptyProducer;
  if (message === '') throw emptyMessage;
  return { producer, message: message ?? null };
}
