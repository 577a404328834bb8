import { bufferBytes, writeText } from '@kiwi/datatypes';
import type { Latin1Buffer } from '@kiwi/datatypes';
import { Column } from './column.ts';

/** One block of memory, as 32-bit words and as bytes. */
interface Page {
  readonly words: Int32Array;
  readonly bytes: Latin1Buffer;
}

/** The cells of one size, without gaps. A cell begins with the number of its blob. */
interface Shelf {
  readonly cellWords: number;
  /** A full page has 2 to the power of this many cells. */
  readonly shift: number;
  readonly pages: Page[];
  cells: number;
}

const pageWordsMin = 4096;
const emptyPage = pageOf(0);

/** Up to this length, a loop is faster than a call into Node.js. */
const loopLength = 32;

/**
 * Byte strings or arrays of words by number, outside the heap. The last cell of a shelf fills each
 * gap at once, so the memory follows the content and needs no compaction. Any change can therefore
 * move any blob.
 */
export class Blobs {
  /** The page of the blob that `open` has found. */
  page = emptyPage;
  private readonly lengths = new Column();
  private readonly cells = new Column();
  private readonly shelves: (Shelf | undefined)[] = [];
  private shelfBytes = 0;

  get bytes(): number {
    return 200 + this.lengths.bytes + this.cells.bytes + this.shelfBytes;
  }

  /** In bytes. A blob that does not exist is empty. */
  lengthOf(id: number): number {
    return this.lengths.get(id);
  }

  /** Sets `page`, and returns the index of the blob's first word there. Valid until a change. */
  open(id: number): number {
    return this.openOfLength(id, this.lengths.get(id));
  }

  /** Keeps as much of the content as fits. New bytes are undefined. The length 0 removes a blob. */
  resize(id: number, length: number): void {
    const before = this.lengths.get(id);
    const oldClass = sizeClassOf(before);
    const newClass = sizeClassOf(length);
    this.lengths.set(id, length);
    if (oldClass === newClass) return;
    const oldCell = this.cells.get(id);
    const oldShelf = this.shelves[oldClass];
    if (length === 0) this.cells.set(id, 0);
    else {
      const shelf = (this.shelves[newClass] ??= this.newShelf(newClass));
      const cell = this.addCell(shelf);
      this.cells.set(id, cell);
      const to = this.openCell(shelf, cell);
      const { words } = this.page;
      words[to] = id;
      if (oldShelf !== undefined) {
        const from = this.openCell(oldShelf, oldCell);
        copyWords(this.page.words, from, words, to, 1 + ((Math.min(before, length) + 3) >>> 2));
      }
    }
    if (oldShelf !== undefined) this.removeCell(oldShelf, oldCell);
    this.page = emptyPage;
  }

  setText(id: number, text: string): void {
    this.resize(id, text.length);
    const at = 4 * this.open(id);
    writeText(this.page.bytes, at, text);
  }

  textOf(id: number): string {
    const at = 4 * this.open(id);
    return this.page.bytes.latin1Slice(at, at + this.lengths.get(id));
  }

  hasText(id: number, text: string): boolean {
    if (this.lengths.get(id) !== text.length) return false;
    if (text.length > loopLength) return this.textOf(id) === text;
    const at = 4 * this.open(id);
    const { bytes } = this.page;
    for (let i = 0; i < text.length; i++) if (bytes[at + i] !== text.charCodeAt(i)) return false;
    return true;
  }

  /** Negative if the first blob sorts before the second, by their bytes. */
  compare(first: number, second: number): number {
    const aLength = this.lengths.get(first);
    const a = 4 * this.openOfLength(first, aLength);
    const aBytes = this.page.bytes;
    const bLength = this.lengths.get(second);
    const b = 4 * this.openOfLength(second, bLength);
    const bBytes = this.page.bytes;
    const shared = Math.min(aLength, bLength);
    for (let i = 0; i < shared; i++) {
      const difference = (aBytes[a + i] as number) - (bBytes[b + i] as number);
      if (difference !== 0) return difference;
      if (i === loopLength) return aBytes.compare(bBytes, b, b + bLength, a, a + aLength);
    }
    return aLength - bLength;
  }

  private openOfLength(id: number, length: number): number {
    if (length === 0) return 0;
    return this.openCell(this.shelves[sizeClassOf(length)] as Shelf, this.cells.get(id)) + 1;
  }

  private openCell(shelf: Shelf, cell: number): number {
    this.page = shelf.pages[cell >>> shelf.shift] as Page;
    return (cell & ((1 << shelf.shift) - 1)) * shelf.cellWords;
  }

  private newShelf(sizeClass: number): Shelf {
    const cellWords = 1 + wordsOfClass(sizeClass);
    let shift = 0;
    while (cellWords << shift < pageWordsMin) shift++;
    this.shelfBytes += 250;
    return { cellWords, shift, pages: [], cells: 0 };
  }

  private addCell(shelf: Shelf): number {
    const { cellWords, shift, pages } = shelf;
    const cell = shelf.cells++;
    const number = cell >>> shift;
    const old = pages[number];
    if (old !== undefined && (number > 0 || cell * cellWords < old.words.length)) return cell;
    // The first page doubles, so that a small index stays small.
    const page = pageOf(cellWords * (number > 0 ? 1 << shift : Math.max(1, 2 * cell)));
    if (old !== undefined) page.words.set(old.words);
    this.shelfBytes += bytesOf(page) - (old === undefined ? 0 : bytesOf(old));
    pages[number] = page;
    return cell;
  }

  private removeCell(shelf: Shelf, cell: number): void {
    const { cellWords, shift, pages } = shelf;
    const last = --shelf.cells;
    if (cell !== last) {
      const from = this.openCell(shelf, last);
      const source = this.page;
      const to = this.openCell(shelf, cell);
      this.cells.set(source.words[from] as number, cell);
      if (shift > 0) copyWords(source.words, from, this.page.words, to, cellWords);
      else {
        pages[cell] = source;
        pages[last] = this.page;
      }
    }
    // Half a page stays free, so that a shelf at the end of a page does not allocate at each turn.
    const wanted = last + ((1 << shift) >>> 1);
    if (wanted <= (pages.length - 1) << shift) this.shelfBytes -= bytesOf(pages.pop() as Page);
  }
}

/** Sizes grow by single words up to 8, and then in four steps to the double. Empty is class 0. */
function sizeClassOf(length: number): number {
  const words = (length + 3) >>> 2;
  if (words <= 8) return words;
  const shift = 29 - Math.clz32(words - 1);
  return 4 * shift + ((words - 1) >>> shift) + 1;
}

function wordsOfClass(sizeClass: number): number {
  if (sizeClass <= 8) return sizeClass;
  const shift = (sizeClass - 5) >>> 2;
  return (sizeClass - 4 * shift) << shift;
}

function pageOf(length: number): Page {
  const buffer = new ArrayBuffer(4 * length);
  return { words: new Int32Array(buffer), bytes: Buffer.from(buffer) as Latin1Buffer };
}

function bytesOf(page: Page): number {
  return 150 + bufferBytes(page.bytes.length);
}

function copyWords(source: Int32Array, from: number, target: Int32Array, to: number, n: number) {
  if (n > 2 * loopLength) target.set(source.subarray(from, from + n), to);
  else for (let i = 0; i < n; i++) target[to + i] = source[from + i] as number;
}
