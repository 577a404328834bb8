import { jsonBytesMax, jsonTooLarge } from './json-limits.ts';

const piecesPerRun = 4096;

/** Joins many small pieces. With `+` alone, each piece would take 32 bytes until the end. */
export class TextBuilder {
  #joined = '';
  #pieces: string[] = [];
  #length = 0;

  /** Throws a `JsonError` when the text gets too long. */
  add(piece: string): void {
    this.#length += piece.length;
    if (this.#length > jsonBytesMax) throw jsonTooLarge();
    if (this.#pieces.push(piece) < piecesPerRun) return;
    this.#joined += this.#pieces.join('');
    this.#pieces = [];
  }

  addRepeated(piece: string, times: number): void {
    if (piece.length * times > jsonBytesMax) throw jsonTooLarge();
    this.add(piece.repeat(times));
  }

  text(): string {
    return this.#joined + this.#pieces.join('');
  }
}
