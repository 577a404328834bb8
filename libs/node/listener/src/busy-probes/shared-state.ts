/** The main thread counts a pulse this often, as long as its event loop runs. */
export const pulseMs = 100;

/** The places in the memory that both threads share. */
export const cell = {
  pulses: 0,
  /** Each is 1 if the main thread's latest answer to that probe was 200. */
  isHealthy: 1,
  isReady: 2,
  /** How many more connections the node has descriptors for. */
  connectionsLeft: 3,
  /** It counts the times that the other thread has begun to accept connections. */
  takeovers: 4,
  /** It is 1 while the other thread accepts connections. */
  isTakenOver: 5,
} as const;

export function createCells(): Int32Array {
  const bytes = Object.keys(cell).length * Int32Array.BYTES_PER_ELEMENT;
  return new Int32Array(new SharedArrayBuffer(bytes));
}

/** The first message to the thread. The second is null, and says that the port has closed. */
export interface ProbeOrder {
  readonly cells: Int32Array;
  /** The path of the line over which sockets cross. */
  readonly path: string;
  readonly busyTimeoutMs: number;
}
