import { EventEmitter } from 'node:events';
import type { Duplex } from 'node:stream';
import { status } from '@grpc/grpc-js';
import type {
  Metadata,
  MethodDefinition,
  ServerOptions,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { GrpcEndpoint } from '@kiwi/raft-transport';
import type { SimulatedSocket } from '../simulated-socket.ts';
import type { TcpEnd } from '../tcp-end.ts';
import { defaultMessageBytesMax, sendFrame, tooLarge } from './frames.ts';
import type { Frame, Status } from './frames.ts';

export interface ServedMethod {
  readonly definition: MethodDefinition<unknown, unknown>;
  readonly serve: (
    call: ServedCall,
    answer: (error: Partial<Status & Error> | null, response?: unknown) => void,
  ) => void;
}

/** A call as its service sees it: the parts of the server calls of grpc-js that Kiwi uses. */
class ServedCall extends EventEmitter {
  readonly metadata: Metadata;
  /** The transport changes the limit of a call here, as it does in grpc-js. */
  readonly call: { maxReceiveMessageSize: number; decoder: { maxReadMessageLength: number } };
  request: unknown;
  cancelled = false;
  readonly #tcp: TcpEnd;
  readonly #id: number;
  readonly #method: ServedMethod;

  constructor(tcp: TcpEnd, id: number, method: ServedMethod, metadata: Metadata, bytesMax: number) {
    super();
    this.#tcp = tcp;
    this.#id = id;
    this.#method = method;
    this.metadata = metadata;
    this.call = { maxReceiveMessageSize: bytesMax, decoder: { maxReadMessageLength: bytesMax } };
    this.on('error', (error: Partial<Status & Error>) => this.#fail(error));
  }

  getPeer(): string {
    return `${this.#tcp.remote.host}:${this.#tcp.remote.port}`;
  }

  getAuthContext(): object {
    return {};
  }

  write(message: unknown, written?: () => void): boolean {
    if (this.cancelled) return false;
    const bytes = Buffer.from(this.#method.definition.responseSerialize(message));
    sendFrame(this.#tcp, { type: 'message', id: this.#id, bytes }, written);
    return true;
  }

  end(): void {
    this.#finish({ code: status.OK, details: 'OK' });
  }

  /** Passes the call to its service. */
  serve(): void {
    this.#method.serve(this, (error, response) => {
      if (error !== null) return this.#fail(error);
      this.write(response);
      this.end();
    });
  }

  receive(bytes: Buffer): void {
    if (this.cancelled) return;
    const refusal = tooLarge(bytes, this.call.maxReceiveMessageSize);
    if (refusal !== null) return this.#finish(refusal);
    const { definition } = this.#method;
    const message = definition.requestDeserialize(bytes);
    if (definition.requestStream) return void this.emit('data', message);
    this.request = message;
    this.serve();
  }

  /** grpc-js reports every end of a call like this, also a regular one. */
  close(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    process.nextTick(() => {
      this.emit('cancelled');
      this.emit('close');
    });
  }

  #fail({ code = status.UNKNOWN, details, message, metadata }: Partial<Status & Error>): void {
    this.#finish({ code, details: details ?? message ?? '', ...(metadata && { metadata }) });
  }

  #finish(result: Status): void {
    if (!this.cancelled) sendFrame(this.#tcp, { type: 'status', id: this.#id, status: result });
    this.close();
  }
}

/** A gRPC server for the connections that the port of a node has recognized as gRPC. */
export class SimulatedEndpoint implements GrpcEndpoint {
  readonly #bytesMax: number;
  /** The key is the path. */
  readonly #methods = new Map<string, ServedMethod>();
  readonly #sockets = new Set<Duplex>();

  constructor(options: ServerOptions) {
    this.#bytesMax = options['grpc.max_receive_message_length'] ?? defaultMessageBytesMax;
  }

  addService(service: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    for (const [name, definition] of Object.entries(service)) {
      const handler = implementation[name] ?? implementation[definition.originalName ?? name];
      const serve = handler?.bind(implementation) as ServedMethod['serve'] | undefined;
      if (serve !== undefined) this.#methods.set(definition.path, { definition, serve });
    }
  }

  attach(socket: Duplex): void {
    const { tcp } = socket as SimulatedSocket;
    const calls = new Map<number, ServedCall>();
    this.#sockets.add(socket);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      for (const call of calls.values()) call.close();
    });
    tcp.reader = {
      wants: () => true,
      read: (frame) => (frame === null ? socket.destroy() : this.#read(tcp, calls, frame as Frame)),
      failed: () => socket.destroy(),
    };
    sendFrame(tcp, { type: 'settings' });
    tcp.readOn();
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #read(tcp: TcpEnd, calls: Map<number, ServedCall>, frame: Frame): void {
    if (frame.type === 'message') calls.get(frame.id)?.receive(frame.bytes);
    else if (frame.type === 'open') this.#open(tcp, calls, frame);
    else if (frame.type === 'end') calls.get(frame.id)?.emit('end');
    else if (frame.type === 'cancel') calls.get(frame.id)?.close();
    else if (frame.type === 'ping') sendFrame(tcp, { type: 'pong' });
  }

  #open(tcp: TcpEnd, calls: Map<number, ServedCall>, frame: Frame & { type: 'open' }): void {
    const { id, path, metadata } = frame;
    const method = this.#methods.get(path);
    if (method === undefined) {
      const details = `The server does not implement the method ${path}`;
      sendFrame(tcp, { type: 'status', id, status: { code: status.UNIMPLEMENTED, details } });
      return;
    }
    const call = new ServedCall(tcp, id, method, metadata, this.#bytesMax);
    calls.set(id, call);
    call.once('close', () => calls.delete(id));
    if (method.definition.requestStream) call.serve();
  }
}
