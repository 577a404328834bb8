/** The parts of a server call of grpc-js that limit its messages. They are not documented. */
interface CallInternals {
  readonly call?: {
    maxReceiveMessageSize?: number;
    readonly decoder?: { maxReadMessageLength?: number };
  };
}

/**
 * Sets the maximum size of the messages that this call accepts from now on. grpc-js has this limit
 * only for a whole server, but strangers must not send as much as members. Returns false if grpc-js
 * hides the limit. Then that of the server remains.
 */
export function limitMessages(serverCall: unknown, bytesMax: number): boolean {
  const { call } = serverCall as CallInternals;
  const decoder = call?.decoder;
  if (typeof call?.maxReceiveMessageSize !== 'number') return false;
  if (typeof decoder?.maxReadMessageLength !== 'number') return false;
  call.maxReceiveMessageSize = bytesMax;
  decoder.maxReadMessageLength = bytesMax;
  return true;
}
