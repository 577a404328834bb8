/** Ordered bytes in both directions between the processes of two shards. */
export interface ShardStream {
  /** Bytes that wait, because the other side has not taken the earlier ones. */
  readonly unsentBytes: number;
  /** It is above 0, and the same for the streams that share a connection to one process. */
  readonly linkId: number;
  /** Call it before the current turn of the event loop ends. */
  listen(listener: StreamListener): void;
  /** A text is a byte string (latin1). */
  write(bytes: string | Buffer): void;
  /** Slows the other side down. A bounded amount may still arrive. */
  pause(): void;
  resume(): void;
  /** Calls `answered` when the other process has shown that it is alive now, or never. */
  probe(answered: () => void): void;
  /** Calls `read` some time after the other process has read all that was written, or never. */
  whenRead(read: () => void): void;
  /** Asks the other side to complete what it has begun, and to end the stream then. */
  requestEnd(): void;
  /** Closes both directions after everything that was written. */
  end(): void;
  /**
   * Closes both directions at once.
   * @param isExpecting this side still expected bytes, so the other's `whenRead` confirms no more
   */
  abort(isExpecting?: boolean): void;
}

/** Nothing is reported after this side's own `end` or `abort`. */
export interface StreamListener {
  data(bytes: Buffer): void;
  /** @param isOrderly the other side has called `end`, or was never reached */
  closed(isOrderly: boolean): void;
  endRequested?(): void;
  /** The bytes that had to wait have been sent. */
  drained?(): void;
}
