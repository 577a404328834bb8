// gRPC frames each message as a packet: one byte that says whether it is compressed, four for the
// length of its body (big-endian), and the body.

const headBytes = 5;

/** Copies the body, so the caller may use its buffer again. */
export function packetOf(body: Uint8Array): Buffer {
  const packet = Buffer.allocUnsafe(headBytes + body.length);
  packet[0] = 0;
  packet.writeUInt32BE(body.length, 1);
  packet.set(body, headBytes);
  return packet;
}

export interface PacketEvents {
  /** Nothing writes to `body` again. */
  packet(body: Buffer): void;
  /** The reader has stopped. */
  tooLarge(details: string): void;
}

/** Divides the bytes of a connection into packets. */
export class PacketReader {
  /** Maximum size of a body. A change applies from the next packet on. */
  bytesMax: number;
  readonly #events: PacketEvents;
  /** The beginning of a head whose rest has not arrived. */
  #head: Buffer | null = null;
  #unfinished: { readonly body: Buffer; filled: number } | null = null;
  #isStopped = false;

  constructor(bytesMax: number, events: PacketEvents) {
    this.bytesMax = bytesMax;
    this.#events = events;
  }

  read(chunk: Buffer): void {
    if (this.#isStopped) return;
    const bytes = this.#head === null ? chunk : Buffer.concat([this.#head, chunk]);
    this.#head = null;
    let position = this.#finish(bytes);
    while (position < bytes.length && !this.#isStopped) position = this.#next(bytes, position);
  }

  /** Ignores everything from here on. */
  stop(): void {
    this.#isStopped = true;
    this.#unfinished = null;
  }

  /** Adds to the unfinished packet, and returns the number of bytes that it took. */
  #finish(bytes: Buffer): number {
    const packet = this.#unfinished;
    if (packet === null) return 0;
    const taken = bytes.copy(packet.body, packet.filled);
    packet.filled += taken;
    if (packet.filled === packet.body.length) {
      this.#unfinished = null;
      this.#events.packet(packet.body);
    }
    return taken;
  }

  /** Reads the packet at `position`, and returns the position after it. */
  #next(bytes: Buffer, position: number): number {
    const start = position + headBytes;
    if (start > bytes.length) {
      this.#head = bytes.subarray(position);
      return start;
    }
    const length = bytes.readUInt32BE(position + 1);
    const end = start + length;
    if (length > this.bytesMax) {
      this.stop();
      this.#events.tooLarge(`Received message larger than max (${length} vs ${this.bytesMax})`);
    } else if (end <= bytes.length) {
      this.#events.packet(bytes.subarray(start, end));
    } else {
      const body = Buffer.allocUnsafe(length);
      this.#unfinished = { body, filled: bytes.copy(body, 0, start) };
    }
    return end;
  }
}
