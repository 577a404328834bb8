import { EventEmitter } from 'node:events';
import { Metadata, status } from '@grpc/grpc-js';
import type { ChannelOptions, MethodDefinition } from '@grpc/grpc-js';
import type { Cancel } from '@kiwi/kernel';
import type { GrpcChannel, GrpcStream } from '@kiwi/raft-transport';
import type { EventLoop } from '../../time/event-loop.ts';
import type { Payload, TcpEnd } from '../tcp-end.ts';
import { defaultMessageBytesMax, preface, sendFrame, tooLarge } from './frames.ts';
import type { Frame, Status } from './frames.ts';

interface CallListener {
  message(bytes: Buffer): void;
  /** It is called once, as the last event. */
  ended(status: Status): void;
}

/** The dialing side of one HTTP/2 connection, with the calls on it. */
class DialedConnection {
  readonly #tcp: TcpEnd;
  readonly #options: ChannelOptions;
  readonly #calls = new Map<number, CallListener>();
  /** Calls wait here until the server has answered the preface. Afterwards it is null. */
  #waiting: [Frame & { readonly id: number }, (() => void) | undefined][] | null = [];
  #lastId = 0;
  #isClosing = false;
  #stopKeepAlive: Cancel | null = null;

  constructor(dial: (connected: () => void) => TcpEnd, options: ChannelOptions) {
    this.#options = options;
    this.#tcp = dial(() => this.#tcp.write(preface, preface.length));
    this.#tcp.reader = {
      wants: () => true,
      read: (payload) => this.#read(payload),
      failed: ({ message }) => this.#drop(message),
    };
  }

  get isOpen(): boolean {
    return this.#tcp.isOpen;
  }

  /** Begins a call, and returns its id. */
  open(path: string, metadata: Metadata, listener: CallListener): number {
    const id = ++this.#lastId;
    this.#calls.set(id, listener);
    this.send({ type: 'open', id, path, metadata: metadata.clone() });
    return id;
  }

  send(frame: Frame & { readonly id: number }, written?: () => void): void {
    if (!this.#calls.has(frame.id)) return;
    if (this.#waiting === null) sendFrame(this.#tcp, frame, written);
    else this.#waiting.push([frame, written]);
  }

  /** Ends a call from this side. */
  cancel(id: number, reason: Status): void {
    this.send({ type: 'cancel', id });
    this.#end(id, reason);
  }

  /** Closes the connection when its calls have ended. */
  close(): void {
    this.#isClosing = true;
    if (this.#calls.size > 0) return;
    this.#stopKeepAlive?.();
    this.#tcp.close();
  }

  #read(payload: Payload): void {
    // Bytes come from a port that does not serve gRPC.
    if (payload === null || Buffer.isBuffer(payload)) return this.#drop('Connection dropped');
    const frame = payload as Frame;
    if (frame.type === 'message') this.#receive(frame.id, frame.bytes);
    else if (frame.type === 'status') this.#end(frame.id, frame.status);
    else {
      const waiting = this.#waiting ?? [];
      this.#waiting = null;
      for (const [one, written] of waiting) this.send(one, written);
      this.#pingLater();
    }
  }

  #receive(id: number, bytes: Buffer): void {
    const bytesMax = this.#options['grpc.max_receive_message_length'] ?? defaultMessageBytesMax;
    const refusal = tooLarge(bytes, bytesMax);
    if (refusal === null) this.#calls.get(id)?.message(bytes);
    else this.cancel(id, refusal);
  }

  #pingLater(): void {
    const intervalMs = this.#options['grpc.keepalive_time_ms'];
    const timeoutMs = this.#options['grpc.keepalive_timeout_ms'] ?? 20_000;
    if (intervalMs === undefined) return;
    const { loop } = this.#tcp;
    this.#stopKeepAlive?.();
    this.#stopKeepAlive = loop.after(intervalMs, () => {
      sendFrame(this.#tcp, { type: 'ping' });
      this.#stopKeepAlive = loop.after(timeoutMs, () => this.#drop('Connection dropped'));
    });
  }

  #end(id: number, result: Status): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    // grpc-js never reports a status from within one of its methods.
    process.nextTick(() => call.ended(result));
    if (this.#isClosing) this.close();
  }

  #drop(reason: string): void {
    const details = this.#waiting === null ? reason : `No connection established: ${reason}`;
    for (const id of this.#calls.keys()) this.#end(id, { code: status.UNAVAILABLE, details });
    this.close();
  }
}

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
