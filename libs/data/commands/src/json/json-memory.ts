import { isUtf8 } from 'node:buffer';
import {
  checkJsonLimits,
  estimateJson,
  jsonBytesBound,
  jsonBytesMax,
  jsonBytesOf,
  JsonError,
  JsonSizeError,
  parseJson,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import { harmlessBytes, insufficientMemory, outOfMemoryMidway } from '../limits/reserving.ts';
import { mebibytes } from '../limits/size-budget.ts';
import { valueTooLarge } from '../limits/growth-checks.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';

/** What a command holds while it runs. Any change of a figure needs a new revision. */
export const bytes = {
  /** A value that a path has selected, or one on the way to it. */
  match: 72,
  /** A value that changes, or one on the way to it. */
  place: 96,
  /** The reference to a value in an array. */
  element: 10,
  /** One of the many values in a reply that is not a text of JSON. */
  reply: 64,
  /** A parsed path of this length. */
  path: (length: number): number => 80 * length,
} as const;

/**
 * While data are on disk, a document and its command take up to one and a half times the limit.
 * So a command counts what its document has beyond this, but keeps this much for itself.
 */
export const halfBytes = wholeValueBytesMax / 2;
/** What other keys in use may keep while a command takes more than {@link halfBytes}. */
const othersBytesMax = halfBytes / 2;

const limit = mebibytes(wholeValueBytesMax);
export const tooMuchMemory = new CommandError(
  `ERR the JSON command needs more than ${limit} of memory; use smaller values or a narrower path`,
);
const replyTooLong = new CommandError(
  `ERR the reply would take more than ${limit} of memory; ask for fewer or smaller values`,
);
const replyTooLarge = new CommandError(
  `ERR the values in a JSON reply may take up to ${jsonBytesMax} bytes`,
);
export const notUtf8 = new CommandError("Couldn't parse as UTF-8 string");

/**
 * Counts the memory that one command takes beside its document. The count depends on content alone,
 * so all members refuse the same commands, whatever their heaps and budgets.
 */
export class JsonMemory {
  /** What the command holds now. It may set an earlier figure again after it has let go. */
  heldBytes = 0;
  /** What it has added to documents. Shared values count in full, as they do once reloaded. */
  grownBytes = 0;
  /** The longest reply. It grows with the document, so that every stored one can be read. */
  replyBytesMax: number;
  /** Whether members may have to load documents from disk. */
  readonly limitsDocuments: boolean;
  /** A followed server has already run its commands, and a migration must lose nothing. */
  private readonly isLimited: boolean;
  private readonly context: CommandContext;
  private freeBytes = harmlessBytes;
  /** The longest text for which there is memory, once {@link limitToCapacity} has been called. */
  private textBytesMax: number | null = null;
  private parsedBytes = 0;
  private documentBytes = 0;
  private hasMadeRoom = false;

  constructor(context: CommandContext) {
    const { keyspace, isRepeating } = context;
    this.context = context;
    this.isLimited = keyspace.revision >= revision.fourth && isRepeating !== true;
    this.limitsDocuments = this.isLimited && keyspace.hasSizeLimits;
    this.replyBytesMax = this.isLimited ? wholeValueBytesMax : jsonBytesMax;
  }

  /** The command works on this document from now on. */
  use(root: JsonNode): void {
    this.documentBytes = jsonBytesOf(root);
    this.replyBytesMax = Math.max(this.replyBytesMax, this.documentBytes);
    this.hold(0);
  }

  /** Throws when the command has reached its limit. */
  hold(count: number): void {
    this.expect(count);
    this.heldBytes += count;
  }

  /** Parses an argument, and holds its value. A short text can make a value 60 times its size. */
  parse(text: string): JsonNode {
    const bytesLeft = this.isLimited ? this.bytesLeft : jsonBytesMax - this.parsedBytes;
    if (this.isLimited && this.heldBytes + jsonBytesBound(text.length) > halfBytes) {
      this.expect(estimateJson(text, bytesLeft));
    }
    try {
      const value = parseJson(text, bytesLeft);
      this.parsedBytes += jsonBytesOf(value);
      this.heldBytes += jsonBytesOf(value);
      return value;
    } catch (error) {
      if (!this.isLimited || !(error instanceof JsonError)) throw error;
      if (error instanceof JsonSizeError) throw tooMuchMemory;
      throw isUtf8(Buffer.from(text, 'latin1')) ? error : notUtf8;
    }
  }

  /** Throws unless the document of a key may change from one root to another. */
  checkChange(key: string, former: JsonNode | undefined, root: JsonNode): void {
    const growth = jsonBytesOf(root) - (former === undefined ? 0 : jsonBytesOf(former));
    if (growth > 0 && this.isLimited) {
      const isFull = this.limitsDocuments && jsonBytesOf(root) > wholeValueBytesMax;
      if (isFull) throw new CommandError(valueTooLarge(key));
      if (this.grownBytes + growth > wholeValueBytesMax) throw tooMuchMemory;
      this.grownBytes += growth;
    }
    checkJsonLimits(root);
    if (growth > 0) this.context.capacity?.reserve(this.context.db, key, growth);
  }

  /** Must be called before values go into a reply one by one, because a path can repeat them. */
  checkReply(values: readonly JsonNode[]): void {
    const count = bytesOfAll(values);
    checkReplyValues(count);
    if (count > this.replyBytesMax) throw replyTooLong;
  }

  /**
   * Call it for each document of a reply that can be much longer than they are. Returns the limit
   * of the reply, which leaves room for the largest of them.
   */
  limitToCapacity(): number {
    const { keyspace, capacity } = this.context;
    if (!this.isLimited || keyspace.revision < revision.seventh) return Infinity;
    this.textBytesMax ??= Math.max(harmlessBytes, capacity?.freeBytes ?? Infinity);
    return (this.textBytesMax = Math.max(this.textBytesMax, this.documentBytes));
  }

  /** Runs what writes a reply as a text of up to {@link replyBytesMax}. */
  writing<Text>(write: (bytesMax: number) => Text): Text {
    const textBytesMax = this.textBytesMax ?? Infinity;
    try {
      return write(Math.min(this.replyBytesMax, textBytesMax));
    } catch (error) {
      if (!this.isLimited || !(error instanceof JsonSizeError)) throw error;
      throw textBytesMax < wholeValueBytesMax ? insufficientMemory : replyTooLong;
    }
  }

  private get bytesLeft(): number {
    const excess = this.limitsDocuments ? this.documentBytes - halfBytes : 0;
    return wholeValueBytesMax - Math.min(Math.max(0, excess), halfBytes) - this.heldBytes;
  }

  private expect(count: number): void {
    this.expectWithinLimit(count);
    if (this.heldBytes + count <= this.freeBytes) return;
    const { capacity } = this.context;
    // The command cannot begin again, so feeds give way at once.
    while (capacity?.fits(this.heldBytes + count) === false)
      if (!capacity.trimFeeds()) throw outOfMemoryMidway;
    this.freeBytes = capacity?.freeBytes ?? Infinity;
  }

  private expectWithinLimit(count: number): void {
    if (this.heldBytes + count <= halfBytes || !this.isLimited) return;
    if (count > this.bytesLeft) throw tooMuchMemory;
    if (this.hasMadeRoom) return;
    this.hasMadeRoom = true;
    const capacity = wholeValueBytesMax - othersBytesMax - this.documentBytes;
    if (capacity > 0) this.context.keyspace.disk?.makeRoom(capacity);
  }
}

export function bytesOfAll(values: readonly JsonNode[]): number {
  return values.reduce<number>((sum, value) => sum + jsonBytesOf(value), 0);
}

/** Throws unless a reply may have values with this memory estimate. */
export function checkReplyValues(count: number): void {
  if (count > jsonBytesMax) throw replyTooLarge;
}
