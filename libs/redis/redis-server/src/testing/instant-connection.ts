import { Socket } from 'node:net';
import { encodeCommand } from '@kiwi/resp-protocol';

/**
 * A client without a network. Both directions are delivered immediately, so tests can send a
 * command between two steps of the server.
 */
export class InstantConnection extends Socket {
  /** Everything that the server has sent, as a byte string. */
  received = '';
  /** Called for everything that the server sends. */
  onReceived: () => void = () => undefined;

  send(...args: readonly string[]): void {
    this.emit('data', encodeCommand([...args]));
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, written: () => void): void {
    this.received += chunk.toString('latin1');
    written();
    this.onReceived();
  }

  override _writev(chunks: { chunk: Buffer }[], written: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'latin1', written);
  }
}
