import { EventEmitter } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import type { ChannelOptions, MethodDefinition } from '@grpc/grpc-js';
import type { GrpcChannel, GrpcStream } from '@kiwi/raft-transport';
import type { EventLoop } from '../../time/event-loop.ts';
import type { TcpEnd } from '../tcp-end.ts';
import { DialedConnection } from './dialed-connection.ts';
import type { Status } from './frames.ts';

/** A gRPC client. It dials for its first call, and again when it has lost its connection. */
export class SimulatedChannel implements GrpcChannel {
  readonly #loop: EventLoop;
  readonly #dial: (connected: () => void) => TcpEnd;
  readonly #options: ChannelOptions;
  #connection: DialedConnection | null = null;
  #isClosed = false;

  constructor(loop: EventLoop, dial: (connected: () => void) => TcpEnd, options: ChannelOptions) {
    this.#loop = loop;
    this.#dial = dial;
    this.#options = options;
  }

  openStream<Message>(
    path: string,
    encode: (message: Message) => Buffer,
    decode: (bytes: Buffer) => Message,
  ): GrpcStream<Message> {
    const connection = this.#connect();
    const events = new EventEmitter();
    const id = connection.open(path, new Metadata(), {
      message: (bytes) => events.emit('data', decode(bytes)),
      ended: (result) => {
        if (result.code !== status.OK) events.emit('error', serviceError(result));
        events.emit('status', result);
      },
    });
    return Object.assign(events, {
      write: (message: Message, written: () => void) =>
        connection.send({ type: 'message', id, bytes: Buffer.from(encode(message)) }, written),
      end: () => connection.send({ type: 'end', id }),
      cancel: () =>
        connection.cancel(id, { code: status.CANCELLED, details: 'Cancelled on client' }),
    });
  }

  call(
    method: MethodDefinition<object, object>,
    request: object,
    metadata: Metadata,
    timeoutMs: number,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const connection = this.#connect();
      const bytes = Buffer.from(method.requestSerialize(request));
      let response: unknown;
      const id = connection.open(method.path, metadata, {
        message: (answer) => void (response = method.responseDeserialize(answer)),
        ended: (result) => {
          stopDeadline();
          if (result.code === status.OK) resolve(response);
          else reject(serviceError(result));
        },
      });
      const stopDeadline = this.#loop.after(Math.max(0, timeoutMs), () =>
        connection.cancel(id, { code: status.DEADLINE_EXCEEDED, details: 'Deadline exceeded' }),
      );
      connection.send({ type: 'message', id, bytes });
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
  }

  #connect(): DialedConnection {
    if (this.#isClosed) throw new Error('Channel has been shut down');
    if (this.#connection?.isOpen !== true)
      this.#connection = new DialedConnection(this.#dial, this.#options);
    return this.#connection;
  }
}

function serviceError({ code, details, metadata = new Metadata() }: Status): Error {
  const error = new Error(`${code} ${status[code]}: ${details}`);
  return Object.assign(error, { code, details, metadata });
}
