import { experimental, status } from '@grpc/grpc-js';
import type { ChannelOptions } from '@grpc/grpc-js';
import { realClock } from '@kiwi/kernel';
import type { Cancel } from '@kiwi/kernel';
import { systemNames } from '@kiwi/kernel/names';
import { splitAddress } from './split-address.ts';

const scheme = 'kiwi-names';
const hostOption = 'kiwi.host';
const repeatMs = 1_000;

/** The target and the option of a channel that finds its host through `systemNames`. */
export function resolvedTarget(address: string): { target: string; options: ChannelOptions } {
  const { host, named } = splitAddress(address);
  return { target: `${scheme}:${named}`, options: { [hostOption]: host } };
}

/** The resolver of grpc-js would begin a new look-up for each channel. */
class SharedResolver implements experimental.Resolver {
  readonly #host: string;
  readonly #port: number;
  readonly #listener: experimental.ResolverListener;
  #cancel: Cancel | null = null;
  #pauseMs = 0;

  constructor(
    { path }: experimental.GrpcUri,
    listener: experimental.ResolverListener,
    options: ChannelOptions,
  ) {
    this.#host = options[hostOption] as string;
    this.#port = splitAddress(path).port;
    this.#listener = listener;
  }

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path;
  }

  /** A channel that cannot connect asks again after each answer, so the answers need a pause. */
  updateResolution(): void {
    if (this.#cancel !== null) return;
    const cancel = realClock.schedule(this.#pauseMs, () => {
      void this.#endpoints().then((endpoints) => {
        if (this.#cancel !== cancel) return;
        this.#cancel = null;
        this.#pauseMs = repeatMs;
        this.#listener(endpoints, {}, null, '');
      });
    });
    this.#cancel = cancel;
  }

  destroy(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#pauseMs = 0;
  }

  async #endpoints(): Promise<experimental.StatusOr<experimental.Endpoint[]>> {
    try {
      const hosts = await systemNames.addresses(this.#host);
      const endpoints = hosts.map((host) => ({ addresses: [{ host, port: this.#port }] }));
      return experimental.statusOrFromValue(endpoints);
    } catch (error) {
      // These are gRPC's words for a request that was not sent.
      const details = `No connection established: ${(error as Error).message}`;
      return experimental.statusOrFromError({ code: status.UNAVAILABLE, details });
    }
  }
}

experimental.registerResolver(scheme, SharedResolver);
