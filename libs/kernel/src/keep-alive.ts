/** The part of `net.Socket` that configures TCP keepalive. */
export interface KeepAliveSocket {
  setKeepAlive(enable: boolean, idleMs: number, intervalMs: number, probes: number): unknown;
}

const probes = 3;
/** Linux refuses a longer idle time, and the socket would keep the system's settings. */
const idleSMax = 32_767;

/**
 * Makes the kernel probe an idle connection as Redis does: three times, a third of `idleS` apart.
 * The defaults of Node.js give up after ten seconds, so a short outage would end the connection,
 * and the other side would not learn of it. With 0, the socket stays as it is.
 */
export function keepAlive(socket: KeepAliveSocket, idleS: number): void {
  if (idleS === 0) return;
  const firstS = Math.min(idleS, idleSMax);
  const intervalS = Math.max(1, Math.floor(firstS / probes));
  socket.setKeepAlive(true, firstS * 1000, intervalS * 1000, probes);
}
