import type { Writable } from 'node:stream';
import type { FrameBatch } from '../wire/frames.ts';
import { packetOf } from '../wire/packets.ts';
import type { BatchStream } from './frame-writer.ts';

/** The layers of a client call of grpc-js. They are not documented. */
interface CallLayer {
  readonly call?: CallLayer;
  readonly nextCall?: CallLayer;
  readonly child?: CallLayer | null;
  readonly underlyingCalls?: readonly CallLayer[];
  readonly http2Stream?: Writable;
}

/**
 * Writes the messages of a client call, one at a time. Once the call is established, they go
 * straight to its HTTP/2 stream. The layers in between are for retries, load balancing and
 * compression, which these calls do not use, but each costs promises or ticks for every message.
 * grpc-js still opens, watches and ends the call.
 */
export class CallWriter<F> implements BatchStream<F> {
  readonly #call: BatchStream<F>;
  readonly #encode: (batch: FrameBatch<F>) => Buffer;
  #stream: Writable | null = null;

  constructor(call: BatchStream<F>, encode: (batch: FrameBatch<F>) => Buffer) {
    this.#call = call;
    this.#encode = encode;
  }

  /** The server has answered, so the call keeps its stream. If that is hidden, nothing changes. */
  established(): void {
    this.#stream = streamOf(this.#call as CallLayer);
  }

  write(batch: FrameBatch<F>, written: () => void): void {
    if (this.#stream?.writable !== true) {
      this.#call.write(batch, written);
      return;
    }
    // A stream must not be used within its own callback (nodejs/node#49147). After an error it
    // closes, and the call reports that.
    const packet = packetOf(this.#encode(batch));
    this.#stream.write(packet, () => void Promise.resolve().then(written));
  }

  end(): void {
    this.#call.end();
  }
}

function streamOf(layer: CallLayer): Writable | null {
  const next = layer.call ?? layer.nextCall ?? layer.child ?? layer.underlyingCalls?.at(-1);
  return layer.http2Stream ?? (next === undefined ? null : streamOf(next));
}
