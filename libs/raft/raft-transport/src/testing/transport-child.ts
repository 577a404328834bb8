import type { NodeId } from '@kiwi/raft-core';
import { GrpcTransport } from '../grpc-transport.ts';
import type { TransportTiming } from '../transport-options.ts';

export interface ChildOptions {
  readonly busyTimeoutMs?: number;
  readonly timing?: Partial<TransportTiming>;
}

/** Messages from the parent to a child of `ChildNode`. */
export type ChildOrder =
  | {
      readonly setPeers: readonly { readonly id: NodeId; readonly address: string }[];
    }
  | { readonly computeMs: number }
  | { readonly stop: true };

/** Messages from a child to its parent. */
export type ChildReport =
  | { readonly listening: number }
  | {
      readonly event:
        | 'message'
        | 'unreachable'
        | 'closed'
        | 'connected'
        | 'disconnected'
        | 'computed';
    };

const [id = '', port = '0', options = '{}'] = process.argv.slice(2);
const { busyTimeoutMs = 0, timing = {} } = JSON.parse(options) as ChildOptions;
const report = (message: ChildReport): void => void process.send?.(message);

const transport = new GrpcTransport({
  id,
  address: `127.0.0.1:${port}`,
  listen: { host: '127.0.0.1', port: Number(port) },
  busySigns: { busyTimeoutMs },
  timing,
});
transport.onPeerState((_peer, event) => report({ event }));
process.on('message', (order: ChildOrder) => {
  if ('setPeers' in order) transport.setPeers(order.setPeers);
  else if ('computeMs' in order) compute(order.computeMs);
  else void transport.stop().then(() => process.disconnect?.());
});
await transport.start({
  message: () => report({ event: 'message' }),
  peerUnreachable: () => report({ event: 'unreachable' }),
  peerClosed: () => report({ event: 'closed' }),
});
report({ listening: transport.status.port ?? 0 });

function compute(ms: number): void {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs);
  report({ event: 'computed' });
}
