/** The limit of every wait. It only ends a hang, so it suffices on a starved host. */
export const patienceMs = 120_000;

/**
 * Polls until `condition` returns something other than null or false. Errors count as "not yet".
 */
export async function waitUntil<T>(
  what: string | (() => string),
  condition: () => Promise<T | null | false> | T | null | false,
  timeoutMs = patienceMs,
): Promise<T> {
  const deadline = Date.now() + timeoutMs;
  let lastError: unknown = null;
  // The pause grows, because each question takes CPU time from the servers.
  for (let pauseMs = 20, isLast = false; !isLast; pauseMs = Math.min(pauseMs + 5, 100)) {
    // The last attempt begins after the deadline, because this process may have stood still.
    isLast = Date.now() >= deadline;
    try {
      const value = await condition();
      if (value !== null && value !== false) return value;
      lastError = null;
    } catch (error) {
      lastError = error;
    }
    if (!isLast) await sleep(pauseMs);
  }
  throw new Error(
    `not within ${timeoutMs} ms: ${typeof what === 'string' ? what : what()}${lastError === null ? '' : ` (${describe(lastError)})`}`,
  );
}

export const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

function describe(error: unknown): string {
  const cause = (error as { cause?: unknown }).cause;
  return cause === undefined ? String(error) : `${String(error)}: ${String(cause)}`;
}
