import { Client, Metadata, Server, ServerCredentials } from '@grpc/grpc-js';
import type { ChannelCredentials, ChannelOptions, ServerOptions } from '@grpc/grpc-js';
import { ThreadSignalSender } from './busy/thread-signal-sender.ts';
import type { GrpcChannel, GrpcEndpoint, GrpcNetwork } from './network/grpc-network.ts';
import { resolvedTarget } from './network/grpc-resolver.ts';

/** gRPC over the sockets of this machine. Its streams are those of grpc-js, without a wrapper. */
export const systemGrpc: GrpcNetwork = {
  openChannel,
  createEndpoint,
  startSignSender: (options) => new ThreadSignalSender(options),
};

function openChannel(
  address: string,
  credentials: ChannelCredentials,
  options: ChannelOptions = {},
): GrpcChannel {
  const resolved = resolvedTarget(address);
  const client = new Client(resolved.target, credentials, {
    ...resolved.options,
    // Channels to one address share no connection, because control and bulk need separate ones.
    'grpc.use_local_subchannel_pool': 1,
    // Without retries, messages are delivered at most once, and a write completes when the socket
    // has accepted it.
    'grpc.enable_retries': 0,
    'grpc.per_rpc_retry_buffer_size': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
    ...options,
  });
  return {
    openStream: (path, encode, decode) =>
      client.makeBidiStreamRequest(path, encode, decode, new Metadata()),
    call: (method, request, metadata, timeoutMs) =>
      new Promise((resolve, reject) => {
        client.makeUnaryRequest(
          method.path,
          method.requestSerialize,
          method.responseDeserialize,
          request,
          metadata,
          { deadline: Date.now() + timeoutMs },
          (error, response) => (error === null ? resolve(response) : reject(error)),
        );
      }),
    close: () => client.close(),
  };
}

function createEndpoint(options: ServerOptions): GrpcEndpoint {
  const server = new Server({ 'grpc.enable_channelz': 0, ...options });
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return {
    addService: (service, implementation) => server.addService(service, implementation),
    attach: (socket) => injector.injectConnection(socket),
    stop() {
      injector.destroy();
      server.forceShutdown();
    },
  };
}
