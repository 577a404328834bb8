import type { EventEmitter } from 'node:events';
import type { Readable } from 'node:stream';
import { status as grpcStatus } from '@grpc/grpc-js';
import { PacketReader } from '../wire/packets.ts';

/** The parts of a server call of grpc-js that receive its messages. They are not documented. */
interface CallInternals<Message> {
  readonly stream?: Readable;
  readonly handler?: { deserialize(bytes: Buffer): Message };
  readonly incomingEncoding?: string;
  readonly decoder?: { maxReadMessageLength?: number };
  maxReceiveMessageSize?: number;
  sendStatus?(status: { code: grpcStatus; details: string }): void;
}

/**
 * Passes the messages of a server call to `receive`. Call it within the method's handler, before
 * any data are read.
 *
 * Uncompressed messages come straight from the call's HTTP/2 stream. grpc-js would copy each, pause
 * and resume that stream, and pass the message through a promise and a second stream. It still does
 * so if it hides the stream, and it always ends the call.
 *
 * @returns a function that sets the maximum size of further messages. grpc-js has this limit only
 *   for a whole server, but non-members must not send as much as members.
 */
export function readCall<Message>(
  serverCall: EventEmitter,
  receive: (message: Message) => void,
): (bytesMax: number) => void {
  // This listener also starts the flow of data, without which the call would not see its end.
  serverCall.on('data', receive);
  const { call = {} } = serverCall as { call?: CallInternals<Message> };
  const { stream, handler, decoder } = call;
  if (stream === undefined || handler === undefined || call.incomingEncoding !== 'identity') {
    return (bytesMax) => {
      call.maxReceiveMessageSize = bytesMax;
      if (decoder !== undefined) decoder.maxReadMessageLength = bytesMax;
    };
  }
  const fail = (code: grpcStatus, details: string): void => {
    reader.stop();
    call.sendStatus?.({ code, details });
  };
  const reader = new PacketReader(call.maxReceiveMessageSize ?? 0, {
    tooLarge: (details) => fail(grpcStatus.RESOURCE_EXHAUSTED, details),
    packet(body) {
      let message: Message;
      try {
        message = handler.deserialize(body);
      } catch {
        fail(grpcStatus.INTERNAL, 'Error deserializing request');
        return;
      }
      receive(message);
    },
  });
  serverCall.once('cancelled', () => reader.stop());
  stream.removeAllListeners('data').on('data', (chunk: Buffer) => reader.read(chunk));
  return (bytesMax) => {
    reader.bytesMax = bytesMax;
  };
}
