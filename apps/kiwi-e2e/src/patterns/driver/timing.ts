/** Servers round their clocks to milliseconds, and read them a moment before a command. */
export const clockSlackMs = 10;

/** The server ran a request at some moment between these two times of the client. */
export interface Span {
  readonly sentMs: number;
  readonly repliedMs: number;
}

export async function timed<T>(request: () => Promise<T>): Promise<Span & { readonly reply: T }> {
  const sentMs = performance.now();
  const reply = await request();
  return { sentMs, repliedMs: performance.now(), reply };
}

/** The most time that can have passed on the server from one request to another. */
export const longestMs = (from: Span, to: Span): number =>
  to.repliedMs - from.sentMs + clockSlackMs;

/** The least time that has passed on the server from one request to another. */
export const shortestMs = (from: Span, to: Span): number =>
  to.sentMs - from.repliedMs - clockSlackMs;
