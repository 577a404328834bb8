/**
 * The frames of a link. A header has the kind (1 byte), the stream (6 bytes) and a length (3
 * bytes), little-endian. Only `data` has a body; `credit` uses the length as its amount.
 */
export const frameKind = {
  openSession: 1,
  openCall: 2,
  data: 3,
  credit: 4,
  requestEnd: 5,
  end: 6,
  abort: 7,
  ping: 8,
  /** Each gets an `echo`. Both use the stream 0. */
  probe: 9,
  echo: 10,
} as const;

const headerBytes = 10;

/** Returns the header as a byte string (latin1). */
export function frameHeader(kind: number, stream: number, length: number): string {
  const high = Math.floor(stream / 2 ** 24);
  // prettier-ignore
  return String.fromCharCode(
    kind,
    stream & 255, (stream >> 8) & 255, (stream >> 16) & 255,
    high & 255, (high >> 8) & 255, (high >> 16) & 255,
    length & 255, (length >> 8) & 255, (length >> 16) & 255,
  );
}

export interface FrameListener {
  /** A body, or as much of it as has arrived. */
  data(stream: number, bytes: Buffer): void;
  /** A frame without a body. */
  signal(kind: number, stream: number, amount: number): void;
}

/** Splits received bytes into frames. It keeps no more than an incomplete header. */
export class FrameReader {
  readonly #listener: FrameListener;
  #unread: Buffer | null = null;
  #stream = 0;
  #bodyBytesLeft = 0;

  constructor(listener: FrameListener) {
    this.#listener = listener;
  }

  feed(chunk: Buffer): void {
    const bytes = this.#unread === null ? chunk : Buffer.concat([this.#unread, chunk]);
    let at = 0;
    while (bytes.length - at >= (this.#bodyBytesLeft > 0 ? 1 : headerBytes)) {
      if (this.#bodyBytesLeft > 0) {
        const body = bytes.subarray(at, at + this.#bodyBytesLeft);
        this.#bodyBytesLeft -= body.length;
        at += body.length;
        this.#listener.data(this.#stream, body);
        continue;
      }
      const kind = bytes[at] as number;
      const length = bytes.readUIntLE(at + 7, 3);
      this.#stream = bytes.readUIntLE(at + 1, 6);
      at += headerBytes;
      if (kind === frameKind.data) this.#bodyBytesLeft = length;
      else this.#listener.signal(kind, this.#stream, length);
    }
    this.#unread = at < bytes.length ? bytes.subarray(at) : null;
  }
}
