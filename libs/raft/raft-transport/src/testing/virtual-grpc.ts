import { EventEmitter } from 'node:events';
import { status } from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/grpc-js';
import type { Clock } from '@kiwi/raft-core';
import type { GrpcNetwork, GrpcStream } from '../network/grpc-network.ts';

interface Method {
  readonly definition: MethodDefinition<unknown, unknown>;
  readonly serve: (call: EventEmitter) => void;
}

/** gRPC streams without sockets, for specs. A message takes one millisecond on the clock. */
export class VirtualGrpc {
  /** Everything from and to these addresses is lost without notice. */
  readonly silent = new Set<string>();
  readonly #clock: Clock;
  /** The key is the address, followed by the path of the method. */
  readonly #methods = new Map<string, Method>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  networkOf(own: string): GrpcNetwork {
    return {
      openChannel: (address) => ({
        openStream: (path, encode, decode) => this.#open(own, address, path, encode, decode),
        call: () => Promise.reject(new Error('this network has only streams')),
        close: () => undefined,
      }),
      createEndpoint: () => ({
        addService: (service, implementation) => {
          for (const [name, definition] of Object.entries(service)) {
            const serve = implementation[name] as Method['serve'];
            this.#methods.set(own + definition.path, { definition, serve });
          }
        },
        attach: (socket) => void socket.destroy(),
        stop: () => undefined,
      }),
      startSignSender: null,
    };
  }

  #open<M>(
    from: string,
    to: string,
    path: string,
    encode: (message: M) => Buffer,
    decode: (bytes: Buffer) => M,
  ): GrpcStream<M> {
    const { definition, serve } = this.#methods.get(to + path) as Method;
    // A stream that has lost something delivers nothing after it.
    let isBroken = false;
    const travel = (arrive: () => void, written?: () => void): void => {
      if (written !== undefined) queueMicrotask(written);
      isBroken ||= this.silent.has(from) || this.silent.has(to);
      if (!isBroken) this.#clock.schedule(1, arrive);
    };
    const finish = (result: object): void => {
      dialer.emit('status', result);
      dialer.removeAllListeners();
    };
    const dialer: GrpcStream<M> = Object.assign(new EventEmitter(), {
      write(message: M, written: () => void) {
        const bytes = Buffer.from(encode(message));
        travel(() => acceptor.emit('data', definition.requestDeserialize(bytes)), written);
      },
      end: () => travel(() => acceptor.emit('end')),
      cancel: () => {
        travel(() => acceptor.emit('cancelled'));
        this.#clock.schedule(0, () => finish({ code: status.CANCELLED, details: 'cancelled' }));
      },
    });
    const acceptor = Object.assign(new EventEmitter(), {
      write(message: M, written: () => void) {
        const bytes = definition.responseSerialize(message);
        travel(() => dialer.emit('data', decode(bytes)), written);
      },
      end: () => travel(() => finish({ code: status.OK, details: '' })),
    }).on('error', (refusal: object) => travel(() => finish(refusal)));
    travel(() => serve(acceptor));
    return dialer;
  }
}
