import type { Duplex } from 'node:stream';
import { DirectWrites } from './direct-writes.ts';
import { keptCopy, receive } from './shared-reads.ts';

/** A longer text goes through the stream, whose cost is then small in comparison. */
const directBytesMax = 64 * 1024;
const scratch = Buffer.allocUnsafeSlow(directBytesMax);

/**
 * Gives a connection between processes the shortcuts that those of clients have. `received` may
 * keep its bytes. The result writes a byte string.
 */
export function bypassStream(
  socket: Duplex,
  received: (bytes: Buffer) => void,
): (text: string) => void {
  // What was put back into the stream must not be overtaken. `read` needs the size for all chunks.
  if (socket.readableLength > 0) received(socket.read(socket.readableLength) as Buffer);
  receive(socket, (bytes, isLent) => received(isLent ? keptCopy(bytes) : bytes));
  const direct = new DirectWrites(socket);
  return (text) => {
    const isDirect = text.length <= directBytesMax && direct.isReady;
    const sent = isDirect ? direct.write(scratch, scratch.write(text, 'latin1')) : 0;
    if (sent < text.length) socket.write(text.slice(sent), 'latin1');
  };
}
