// What the main thread and an I/O thread tell each other about a connection.
import type { TlsConfiguration } from '@kiwi/cluster-config';
import type { Certificate } from '../tls/tls-options.ts';

export const order = {
  /** Begins to read. */
  start: 1,
  /** Begins with a TLS handshake, whose first bytes the message has. */
  startTls: 2,
  write: 3,
  /** Asks for `flushed`. */
  flush: 4,
  /** Ends the output, and asks for `flushed`. */
  end: 5,
  close: 6,
  /** Answers `paused`. */
  resume: 7,
  /** Asks for `polled`. */
  poll: 8,
} as const;

export const report = {
  /** The thread has its own descriptor of the socket. */
  opened: 1,
  input: 2,
  /** It reads no more until `resume`. */
  paused: 3,
  /** The system has taken all output. */
  flushed: 4,
  /** The client has ended its side. */
  ended: 5,
  closed: 6,
  /** What had arrived at the time of `poll` has been reported. */
  polled: 7,
  /** The message has the reason. */
  handshakeFailed: 8,
} as const;

export interface ThreadData {
  readonly orders: SharedArrayBuffer;
  readonly reports: SharedArrayBuffer;
  /** The Unix socket through which the thread gets its descriptors. */
  readonly path: string;
  /** A new certificate comes as a message of the thread's port. */
  readonly certificate: Certificate | null;
  readonly clientCertificates: TlsConfiguration['clientCertificates'];
}
