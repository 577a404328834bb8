import { NegotiatedStream } from '../direct/negotiated-stream.ts';
import type { GrpcChannel } from '../network/grpc-network.ts';
import { grpcSlackBytes } from '../transport-options.ts';
import type { TransportSettings } from '../transport-options.ts';

export type StreamChannel = Pick<GrpcChannel, 'openStream' | 'close'>;

const keepaliveMs = 10_000;

/**
 * Opens a channel for one attempt to reach a peer. `PeerLink` handles redialing, so the channel is
 * used only until its connection ends. Its streams are direct if the network and the peer allow it.
 * Cancel those that are not open yet before you close it.
 */
export function openChannel(address: string, settings: TransportSettings): StreamChannel {
  const { grpc, limits, busySigns, clock } = settings;
  const credentials = settings.credentials();
  const bytesMax = limits.messageBytesMax + grpcSlackBytes;
  // A busy peer does not answer these pings either.
  const keepaliveTimeoutMs = 5_000 + (busySigns?.busyTimeoutMs ?? 0);
  let channel: GrpcChannel | null = null;
  const overGrpc = (): GrpcChannel =>
    (channel ??= grpc.openChannel(address, credentials, {
      'grpc.max_send_message_length': bytesMax,
      'grpc.max_receive_message_length': bytesMax,
      'grpc-node.flow_control_window': limits.receiveWindowBytes,
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
    }));
  return {
    openStream(path, encode, decode) {
      const fallBack = () => overGrpc().openStream(path, encode, decode);
      const socket = grpc.connect?.(address) ?? null;
      if (socket === null) return fallBack();
      return new NegotiatedStream(socket, {
        ...{ address, path, credentials, encode, decode, fallBack },
        ...{ clock, bytesMax, keepaliveMs, keepaliveTimeoutMs },
      });
    },
    close: () => channel?.close(),
  };
}
