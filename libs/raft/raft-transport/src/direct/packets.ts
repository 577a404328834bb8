/**
 * A direct stream carries the messages of one gRPC stream on a connection of its own, without
 * HTTP/2. A packet is one byte for its type, four for the length of its body (big-endian), and the
 * body.
 *
 *     preface, open ▶     ◀ accept     ◀ message ▶ …     end ▶     ◀ status
 */
export const packetType = {
  /** The path of the method. No HTTP/2 client sends this byte after the preface. */
  open: 0x4f,
  /** No server of HTTP/2, HTTP/1.1 or RESP begins with this byte. */
  accept: 0x41,
  message: 1,
  /** The dialer sends no more messages. */
  end: 2,
  /** One byte for gRPC's status code, then the details. It ends the stream. */
  status: 3,
  ping: 4,
  pong: 5,
} as const;

/**
 * The preface of HTTP/2. So a shared port treats a direct stream like gRPC, with the same rules for
 * TLS, and a server that does not know direct streams drops it before it reads a request.
 */
export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

/** gRPC frames a message like a packet, with this byte in place of the type. */
export const uncompressedFlag = 0;

const headBytes = 5;
const noBytes = Buffer.alloc(0);

/** Copies the body, so the caller may use its buffer again. */
export function packetOf(type: number, body: Uint8Array = noBytes): Buffer {
  const packet = Buffer.allocUnsafe(headBytes + body.length);
  packet[0] = type;
  packet.writeUInt32BE(body.length, 1);
  packet.set(body, headBytes);
  return packet;
}

export interface PacketEvents {
  /** Nothing writes to `body` again. */
  packet(type: number, body: Buffer): void;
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
  #unfinished: { readonly type: number; readonly body: Buffer; filled: number } | null = null;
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
      this.#events.packet(packet.type, packet.body);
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
    const type = bytes[position] as number;
    const length = bytes.readUInt32BE(position + 1);
    const end = start + length;
    if (length > this.bytesMax) {
      this.stop();
      this.#events.tooLarge(`Received message larger than max (${length} vs ${this.bytesMax})`);
    } else if (end <= bytes.length) {
      this.#events.packet(type, bytes.subarray(start, end));
    } else {
      const body = Buffer.allocUnsafe(length);
      this.#unfinished = { type, body, filled: bytes.copy(body, 0, start) };
    }
    return end;
  }
}
