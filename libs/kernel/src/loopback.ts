const loopback = /^(?:localhost|127(?:\.\d+){3}|::1)$/i;

/** Whether only this machine reaches a server that listens on `host`. */
export function isLoopback(host: string): boolean {
  return loopback.test(host);
}
