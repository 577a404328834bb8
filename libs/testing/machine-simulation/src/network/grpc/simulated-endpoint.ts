import type { Duplex } from 'node:stream';
import { status } from '@grpc/grpc-js';
import type { ServerOptions, ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { GrpcEndpoint } from '@kiwi/raft-transport';
import type { SimulatedSocket } from '../simulated-socket.ts';
import type { TcpEnd } from '../tcp-end.ts';
import { defaultMessageBytesMax, sendFrame } from './frames.ts';
import type { Frame } from './frames.ts';
import { ServedCall } from './served-call.ts';
import type { ServedMethod } from './served-call.ts';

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
