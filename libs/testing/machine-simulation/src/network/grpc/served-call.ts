import { EventEmitter } from 'node:events';
import { status } from '@grpc/grpc-js';
import type { Metadata, MethodDefinition } from '@grpc/grpc-js';
import type { TcpEnd } from '../tcp-end.ts';
import { sendFrame, tooLarge } from './frames.ts';
import type { Status } from './frames.ts';

export interface ServedMethod {
  readonly definition: MethodDefinition<unknown, unknown>;
  readonly serve: (
    call: ServedCall,
    answer: (error: Partial<Status & Error> | null, response?: unknown) => void,
  ) => void;
}

/** A call as its service sees it: the parts of the server calls of grpc-js that Kiwi uses. */
export class ServedCall extends EventEmitter {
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
