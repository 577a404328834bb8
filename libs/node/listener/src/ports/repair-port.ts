import type { Configuration } from '@kiwi/cluster-config';
import type { ClientSocket } from '@kiwi/redis-server';
import type { NodeWorld } from '../network/network.ts';
import { listenOnAll } from './listen.ts';
import { parseProbe, probeResponse } from '../network/plain-probe.ts';
import type { ProbeRequest } from '../network/plain-probe.ts';

const connectionMs = 2_000;
const connectionsMax = 256;
const lineBytesMax = 1024;
const reason = 'this node repairs its data before it starts';

/**
 * Answers probes on the main port while a node that has not started repairs its data. Otherwise its
 * supervisor would take it for dead, and a long repair would never end.
 */
export async function withRepairPort<T>(
  { server }: Configuration,
  { network, clock }: Pick<NodeWorld, 'network' | 'clock'>,
  repair: () => Promise<T>,
): Promise<T> {
  if (!server.tcp || server.port === 0) return repair();
  let connections = 0;
  const accept = (socket: ClientSocket): void => {
    const cancel = clock.schedule(connectionMs, () => socket.destroy());
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      connections--;
      cancel();
    });
    if (++connections > connectionsMax) socket.destroy();
    else answer(socket);
  };
  const hosts = [server.binding, ...server.extraBindings];
  // The start reports a port that cannot be opened.
  const listener = await listenOnAll(network, hosts, server.port, accept).catch(() => null);
  try {
    return await repair();
  } finally {
    const closed = listener?.close();
    listener?.cut();
    await closed;
  }
}

/** Members and Redis clients lose their connection, so that they try another node. */
function answer(socket: ClientSocket): void {
  let text = '';
  socket.on('data', (bytes: Buffer) => {
    if (text.includes('\n')) return;
    text += bytes.toString('latin1', 0, lineBytesMax);
    const request = parseProbe(text);
    if (request !== null) socket.end(responseTo(request));
    else if (text.length >= lineBytesMax || /[^ -~\r]/.test(text)) socket.destroy();
  });
  socket.resume();
}

function responseTo(request: ProbeRequest): string {
  return request.path === '/healthz'
    ? probeResponse(request, true, { status: 'ok' })
    : probeResponse(request, false, { status: 'not_ready', reason });
}
