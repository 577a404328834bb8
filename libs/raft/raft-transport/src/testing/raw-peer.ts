import { Client, credentials } from '@grpc/grpc-js';
import type { ClientDuplexStream, StatusObject } from '@grpc/grpc-js';
import type { FrameBatch, RaftFrame } from '../wire/frames.ts';
import { loadNodeServices } from '../wire/services.ts';
import { until } from './local-transports.ts';

const { control } = loadNodeServices();

/** For specs: a program that speaks the protocol, but follows none of its rules. */
export class RawPeer {
  /** What the node has answered. */
  readonly frames: RaftFrame[] = [];
  /** How the stream ended, or null while it is open. */
  status: StatusObject | null = null;
  readonly #client: Client;
  readonly #call: ClientDuplexStream<FrameBatch<RaftFrame>, FrameBatch<RaftFrame>>;

  constructor(address: string) {
    this.#client = new Client(address, credentials.createInsecure(), {
      'grpc.use_local_subchannel_pool': 1,
    });
    this.#call = this.#client.makeBidiStreamRequest(control.path, control.codec.encode, (bytes) =>
      control.codec.decode(bytes),
    );
    this.#call.on('data', ({ frames }: FrameBatch<RaftFrame>) => this.frames.push(...frames));
    this.#call.on('error', () => undefined);
    this.#call.on('status', (status: StatusObject) => (this.status = status));
  }

  send(...frames: readonly RaftFrame[]): void {
    this.#call.write({ frames });
  }

  /** Waits for the next answer and returns it. */
  async answer(): Promise<RaftFrame> {
    const known = this.frames.length;
    await until(() => this.frames.length > known || this.status !== null, 'an answer');
    return this.frames[known] ?? {};
  }

  /** Waits until the node has ended the stream, and returns its reason. */
  async refusal(): Promise<string> {
    await until(() => this.status !== null, 'the end of the stream');
    return this.status?.details ?? '';
  }

  close(): void {
    this.#call.cancel();
    this.#client.close();
  }
}
