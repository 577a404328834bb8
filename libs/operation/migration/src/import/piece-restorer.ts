import { StorageError } from '@kiwi/kernel';
import { keySlot } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { addingCalls, decodeValue } from '@kiwi/rdb';
import type { RdbKey } from '@kiwi/rdb';
import { damaged, keyExists, nameOf } from './import-summary.ts';
import type { ImportSummary } from './import-summary.ts';
import type { LineConnection } from './line-connection.ts';

const lengthCommands = { hash: 'HLEN', list: 'LLEN', set: 'SCARD', zset: 'ZCARD' } as const;
type Elements = Extract<ReadonlyValue, { readonly type: keyof typeof lengthCommands }>;

const changed = 'it was evicted or changed while it arrived, or an element comes twice';

export interface PieceOptions {
  readonly isReplacing: boolean;
  readonly summary: ImportSummary;
  /** Receives an error that ends the import. */
  readonly onRefusal: (line: string, name: string) => void;
}

/** A value that is arriving. */
interface Draft {
  readonly key: string;
  /** The number of elements that were sent, and of those among them that have a deadline. */
  sent: number;
  expiring: number;
  isRefused: boolean;
}

/**
 * Creates a key from its pieces. They gather under another name in the same slot, so neither a
 * client nor a resumed import ever meets half a value.
 */
export class PieceRestorer {
  readonly #connection: LineConnection;
  readonly #options: PieceOptions;
  /** Null between keys, and while the pieces of a key are passed over. */
  #draft: Draft | null = null;

  constructor(connection: LineConnection, options: PieceOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  /** Takes the first piece of a key, before {@link add} does. Its database must be selected. */
  async begin({ key }: RdbKey): Promise<void> {
    const { isReplacing, summary } = this.#options;
    if (!isReplacing && (await this.#connection.ask('EXISTS', key)) === ':1') {
      return summary.skip(keyExists, nameOf(key));
    }
    const draft = { key: draftKeyOf(key), sent: 0, expiring: 0, isRefused: false };
    this.#draft = draft;
    // An import that was killed may have left it.
    await this.#ask(draft, key, 'DEL', draft.key);
  }

  async add(record: RdbKey): Promise<void> {
    const draft = this.#draft;
    if (draft === null) return;
    const value = elementsOf(record);
    if (value === null) return this.#skip(damaged, record);
    draft.sent += value.size;
    if (value.type === 'hash') draft.expiring += value.expiring;
    for (const call of addingCalls(draft.key, value)) {
      if (draft.isRefused) return;
      await this.#connection.send(call, (line) => this.#check(draft, record.key, line));
    }
    if (record.piece === 'last') await this.#finish(draft, record, lengthCommands[value.type]);
  }

  /** Removes what has arrived of an unfinished key. */
  async abandon(): Promise<void> {
    const draft = this.#draft;
    this.#draft = null;
    if (draft !== null) await this.#connection.ask('DEL', draft.key);
  }

  async #finish(draft: Draft, record: RdbKey, lengthCommand: string): Promise<void> {
    const { key, deadlineMs } = record;
    const { isReplacing, summary } = this.#options;
    const length = Number((await this.#ask(draft, key, lengthCommand, draft.key)).slice(1));
    if (draft.isRefused) return;
    if (length > draft.sent || length < draft.sent - draft.expiring) {
      return this.#skip(changed, record);
    }
    if (deadlineMs !== null) await this.#ask(draft, key, 'PEXPIREAT', draft.key, `${deadlineMs}`);
    if (draft.isRefused) return;
    const reply = await this.#connection.ask(isReplacing ? 'RENAME' : 'RENAMENX', draft.key, key);
    if (reply === ':0') return this.#skip(keyExists, record);
    if (reply === '-ERR no such key' && (deadlineMs !== null || draft.expiring === draft.sent)) {
      summary.expired++;
      if (isReplacing) await this.#ask(draft, key, 'DEL', key);
    } else if (this.#check(draft, key, reply)) summary.imported++;
    if (!draft.isRefused) this.#draft = null;
  }

  #skip(reason: string, { key }: RdbKey): Promise<void> {
    this.#options.summary.skip(reason, nameOf(key));
    return this.abandon();
  }

  async #ask(draft: Draft, key: string, ...args: readonly string[]): Promise<string> {
    const reply = await this.#connection.ask(...args);
    this.#check(draft, key, reply);
    return reply;
  }

  /** Returns whether a reply is no error. */
  #check(draft: Draft, key: string, line: string): boolean {
    if (!line.startsWith('-')) return true;
    draft.isRefused = true;
    this.#options.onRefusal(line, nameOf(key));
    return false;
  }
}

/** Null for a damaged piece. */
function elementsOf(record: RdbKey): Elements | null {
  try {
    return decodeValue(record) as Elements;
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  }
}

/** Not every key can be a hash tag, so the tag is a number of the same slot. */
function draftKeyOf(key: string): string {
  const slot = keySlot(key);
  let tag = 0;
  while (keySlot(String(tag)) !== slot) tag++;
  return `kiwi-import:{${tag}}:${key}`;
}
