/** The part of `http2.Http2Session` that sets how much the peer may send. */
interface Http2ReceiverSession {
  settings(settings: { initialWindowSize: number }): void;
  setLocalWindowSize(bytes: number): void;
}

/**
 * The path from a server call of grpc-js to its HTTP/2 session. It is not part of the documented
 * API.
 */
interface CallInternals {
  readonly call?: { readonly stream?: { readonly session?: Partial<Http2ReceiverSession> } };
}

/**
 * Allows the sender of this stream to have `windowBytes` in flight instead of HTTP/2's default of
 * 64 KiB, and twice that on its connection. Returns false if nothing changed.
 *
 * grpc-js has an option for this on the client (`grpc-node.flow_control_window`) but none on the
 * server, which receives the data here. With 64 KiB, a stream carries at most 64 KiB per round
 * trip, and 100 kB messages are two to four times slower even on the loopback. If grpc-js hides the
 * session or the session rejects the change, only this speed is lost.
 */
export function widenReceiveWindow(serverCall: unknown, windowBytes: number): boolean {
  try {
    const session = (serverCall as CallInternals | null | undefined)?.call?.stream?.session;
    if (typeof session?.settings !== 'function') return false;
    if (typeof session.setLocalWindowSize !== 'function') return false;
    session.settings({ initialWindowSize: windowBytes });
    session.setLocalWindowSize(Math.min(2 * windowBytes, 2 ** 31 - 1));
    return true;
  } catch {
    return false;
  }
}
