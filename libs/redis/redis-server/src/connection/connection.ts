/** What a session needs from the way to its client: a socket, another shard, or the console. */
export interface Connection {
  /** The client's end and this node's end, as `host:port`. */
  readonly address: string;
  readonly localAddress: string;
  /** The bytes that were written and that the other side has not taken yet. */
  readonly unsentBytes: number;
  /** The input that has arrived during a pause. */
  readonly unreadBytes?: number;
  /** Starts the connection. The session calls it once, before anything else. */
  listen(listener: ConnectionListener): void;
  /** Accepts any amount. A text is a byte string (latin1). */
  write(bytes: string | Buffer): void;
  /** Sends what it can at once, and keeps no reference to the buffer; see `ReplyOutlet`. */
  tryWrite?(bytes: Buffer, length: number): number;
  /** Calls back when another thread that serves the connection has passed on all its news. */
  poll?(done: () => void): void;
  /** Slows the client down. A bounded amount may still arrive. */
  pause(): void;
  resume(): void;
  /** From now on, closes the connection when the client takes no output for this long. */
  closeWhenStalled(ms: number): void;
  /** Closes both directions after everything that was written. */
  end(): void;
  /** Closes both directions at once. */
  destroy(): void;
}

/** The session's side of a connection. Each function works without `this`. */
export interface ConnectionListener {
  /** @param isLent the bytes change after the call, so the listener must copy what it keeps */
  readonly received: (bytes: Buffer, isLent: boolean) => void;
  /** The bytes that had to wait have been sent. */
  readonly drained: () => void;
  /** The client sends nothing more, but still reads. */
  readonly ended: () => void;
  /**
   * The client reads no more, so all output is dropped. What it has sent still arrives, and `ended`
   * follows. The connection stays until `end` or `destroy`.
   */
  readonly broken?: () => void;
  /** It is called once, and never from within a method of the connection. */
  readonly closed: () => void;
}

/** Formats an end of a connection as CLIENT LIST shows it. */
export function endpoint(host: string | undefined, port: number | undefined): string {
  if (host === undefined || port === undefined) return '?:0';
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
