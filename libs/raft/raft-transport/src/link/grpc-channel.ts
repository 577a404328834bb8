import { Client } from '@grpc/grpc-js';
import { grpcSlackBytes } from '../transport-options.ts';
import type { TransportSettings } from '../transport-options.ts';

/**
 * Creates a gRPC client with its own connection for one attempt to reach a peer. `PeerLink` handles
 * redialing, so the channel is used only until its connection ends.
 */
export function openChannel(
  address: string,
  {
    limits,
    credentials,
    busySigns,
  }: Pick<TransportSettings, 'limits' | 'credentials' | 'busySigns'>,
): Client {
  const grpcBytesMax = limits.messageBytesMax + grpcSlackBytes;
  return new Client(`dns:${address}`, credentials(), {
    // Do not share connections between clients of the same address, because control and bulk need
    // separate ones.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.max_send_message_length': grpcBytesMax,
    'grpc.max_receive_message_length': grpcBytesMax,
    'grpc-node.flow_control_window': limits.receiveWindowBytes,
    // Do not retry: messages are delivered at most once, and a write completes when the socket has
    // accepted it.
    'grpc.enable_retries': 0,
    'grpc.per_rpc_retry_buffer_size': 0,
    'grpc.keepalive_time_ms': 10_000,
    // A busy peer does not answer these pings either.
    'grpc.keepalive_timeout_ms': 5_000 + (busySigns?.busyTimeoutMs ?? 0),
    'grpc.service_config_disable_resolution': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
  });
}
