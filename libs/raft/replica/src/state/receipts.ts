import { createHash } from 'node:crypto';
import { packr } from '../machine/codec.ts';
import { rowKey } from './rows.ts';
import type { Changes, Row } from './rows.ts';

/**
 * What a request with an id has done. The result is null if it could not be encoded. Its bytes are
 * kept as Latin-1, because a string is smaller than a buffer and holds no larger one in memory.
 */
type Receipt = readonly [untilMs: number, fingerprint: string, result: string | null];

/** These numbers decide which commands run, so they are the same on every member. */
const bytesMax = 256 * 1024 * 1024;
const overheadBytes = 200;

const bytesOf = (id: string, [, , result]: Receipt) =>
  overheadBytes + id.length + (result?.length ?? 0);

export function fingerprintOf(command: Uint8Array): string {
  return createHash('sha256').update(command).digest().toString('base64', 0, 12);
}

/** The results of requests with an id, in the order in which they expire. */
export class Receipts {
  readonly #byId = new Map<string, Receipt>();
  readonly #changes: Changes | null;
  #bytes = 0;
  #lastUntilMs = 0;
  #firstUntilMs = 0;

  /** @param changes receives each change, if the state is on disk */
  constructor(rows: readonly Row[], changes: Changes | null) {
    this.#changes = changes;
    const all = rows.map(([key, value]) => [key.slice(1), packr.unpack(value) as Receipt] as const);
    for (const [id, receipt] of all.sort((a, b) => a[1][0] - b[1][0])) this.#keep(id, receipt);
  }

  get isFull(): boolean {
    return this.#bytes >= bytesMax;
  }

  find(id: string): { readonly fingerprint: string; readonly result: Buffer | null } | null {
    const receipt = this.#byId.get(id);
    if (receipt === undefined) return null;
    const [, fingerprint, result] = receipt;
    return { fingerprint, result: result === null ? null : Buffer.from(result, 'latin1') };
  }

  add(id: string, untilMs: number, command: Uint8Array, result: Uint8Array | null): void {
    // With whole seconds, `expire` has work only once in a second.
    const roundedMs = Math.max(this.#lastUntilMs, 1000 * Math.ceil(untilMs / 1000));
    const text = result && Buffer.from(result).toString('latin1');
    const receipt = [roundedMs, fingerprintOf(command), text] as const;
    this.#keep(id, receipt);
    this.#changes?.set(rowKey.receipt + id, packr.pack(receipt));
  }

  expire(ageMs: number): void {
    if (ageMs <= this.#firstUntilMs) return;
    for (const [id, receipt] of this.#byId) {
      this.#firstUntilMs = receipt[0];
      if (ageMs <= this.#firstUntilMs) return;
      this.#byId.delete(id);
      this.#bytes -= bytesOf(id, receipt);
      this.#changes?.set(rowKey.receipt + id, null);
    }
  }

  /** The receipts at the time of this call. They are encoded as they are read. */
  rows(): Iterable<Row> {
    const ids = [...this.#byId.keys()];
    const receipts = [...this.#byId.values()];
    return (function* (): Generator<Row> {
      for (const [i, id] of ids.entries()) yield [rowKey.receipt + id, packr.pack(receipts[i])];
    })();
  }

  #keep(id: string, receipt: Receipt): void {
    this.#byId.set(id, receipt);
    this.#bytes += bytesOf(id, receipt);
    this.#lastUntilMs = receipt[0];
  }
}
