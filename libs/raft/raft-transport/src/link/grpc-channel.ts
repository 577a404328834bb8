import type { GrpcChannel } from '../network/grpc-network.ts';
import { grpcSlackBytes } from '../transport-options.ts';
import type { TransportSettings } from '../transport-options.ts';

/**
 * Opens a channel for one attempt to reach a peer. `PeerLink` handles redialing, so the channel is
 * used only until its connection ends.
 */
export function openChannel(address: string, settings: TransportSettings): GrpcChannel {
  const { grpc, limits, credentials, busySigns } = settings;
  const grpcBytesMax = limits.messageBytesMax + grpcSlackBytes;
  return grpc.openChannel(address, credentials(), {
    'grpc.max_send_message_length': grpcBytesMax,
    'grpc.max_receive_message_length': grpcBytesMax,
    'grpc-node.flow_control_window': limits.receiveWindowBytes,
    'grpc.keepalive_time_ms': 10_000,
    // A busy peer does not answer these pings either.
    'grpc.keepalive_timeout_ms': 5_000 + (busySigns?.busyTimeoutMs ?? 0),
  });
}
