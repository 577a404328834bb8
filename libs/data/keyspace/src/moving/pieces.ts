import { latin1Text } from '../arena/bytes.ts';
import { MalformedPage, PageReader, UnknownFormat } from '../pages/page-reader.ts';
import { pageHeaderBytes, pageVersion, PageWriter } from '../pages/page-writer.ts';

/**
 * A piece is a page of items for one database, like the page of a slot part in a checkpoint:
 *
 *     version, whether its last item ends here, database, number in the spool, key of the spool
 *
 * An item that exceeds a page goes on in further ones. The target collects these in a list, the
 * spool, until the last one comes. A whole piece has the number 0 and no key.
 */
interface Spool {
  readonly key: string;
  pieces: number;
}

const spoolNumberAt = 3;

/** A piece ends between two items from this share of its size on, so that few need a spool. */
const endShare = 5 / 8;

/** Cuts the items of one database into pieces. */
export class PieceWriter {
  readonly pieceBytes: number;
  readonly page: PageWriter;
  /** The pieces that are complete. The caller takes them. */
  readonly ready: string[] = [];
  database = 0;
  #cutBytes = 0;
  #spool: Spool | null = null;

  constructor(pieceBytes: number) {
    this.pieceBytes = pieceBytes;
    this.page = new PageWriter(pieceBytes);
  }

  /** All bytes so far. Only differences are meaningful. */
  get writtenBytes(): number {
    return this.#cutBytes + this.page.length;
  }

  /** Must be called after each item. */
  itemEnded(): void {
    if (this.#spool !== null || this.page.length >= this.pieceBytes * endShare) this.flush();
  }

  /** Ends the piece between two items. */
  flush(): void {
    if (this.#spool === null && this.page.length === pageHeaderBytes) return;
    this.#cut(true);
    this.#spool = null;
  }

  /** @param freeKey names a key that the source does not have, in the slot of the item */
  cutWithinItem(freeKey: () => string): void {
    this.#spool ??= { key: freeKey(), pieces: 0 };
    this.#cut(false);
    this.#spool.pieces++;
  }

  #cut(isLast: boolean): void {
    const { key = '', pieces = 0 } = this.#spool ?? {};
    const page = this.page.take(isLast);
    this.#cutBytes += page.length - pageHeaderBytes;
    const head = Buffer.from([pageVersion, Number(isLast), this.database, 0, 0, 0, 0, key.length]);
    head.writeUInt32LE(pieces, spoolNumberAt);
    const items = page.subarray(pageHeaderBytes);
    this.ready.push(latin1Text(Buffer.concat([head, Buffer.from(key, 'latin1'), items])));
  }
}

/** A piece, taken apart. */
export interface Piece {
  readonly database: number;
  readonly isLast: boolean;
  /** Null if the piece is whole. */
  readonly spool: Readonly<Spool> | null;
  readonly items: Uint8Array;
}

/** @throws MalformedPage */
export function readPiece(text: string): Piece {
  const reader = new PageReader(Buffer.from(text, 'latin1'));
  const version = reader.byte();
  if (version !== pageVersion) throw new UnknownFormat(`it has the unknown version ${version}`);
  const ending = reader.byte();
  const database = reader.byte();
  let pieces = 0;
  for (let i = 0; i < 4; i++) pieces += reader.byte() * 256 ** i;
  const key = reader.string();
  const isWhole = ending === 1 && pieces === 0;
  if (ending > 1 || isWhole !== (key === '')) throw new MalformedPage('its header is invalid');
  const spool = isWhole ? null : { key, pieces };
  return { database, isLast: ending === 1, spool, items: reader.rest() };
}
