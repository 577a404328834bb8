const place = 'on the simulated disk';

/** An error with the `code` of the operating system, as Node.js reports it. */
export function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}, ${place}`), { code, path });
}

/** Whether a full or failing disk has caused the error. */
export function isDiskError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return new RegExp(`(ENOSPC|EIO): .*${place}`).test(error.message) || isDiskError(error.cause);
}
