/** An error with the `code` of the operating system, as Node.js reports it. */
export function systemError(code: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${path}, on the simulated disk`), { code, path });
}
