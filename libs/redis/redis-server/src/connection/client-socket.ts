import type { Duplex } from 'node:stream';

/** The part of `net.Socket` that this library uses. A simulated network needs no more than this. */
export interface ClientSocket extends Duplex {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  setNoDelay(noDelay: boolean): unknown;
  setKeepAlive(enable: boolean, initialDelayMs: number): unknown;
  /** Calls back when nothing was sent or received for this long. */
  setTimeout(ms: number, callback: () => void): unknown;
  /** Closes both directions after everything that was written. */
  destroySoon(): void;
}
