import { sumOf } from '@kiwi/kernel';
import type { ProcessName } from '@kiwi/rpc';
import { describeProcesses } from '@kiwi/rpc';
import { ownersOf } from './client-ids.ts';
import { overflow, Relay } from './relay.ts';
import type { RelayHost } from './relay.ts';

/** It equals the default output limit of a subscriber. */
const queuedBytesMax = 32 * 1024 * 1024;

export interface RelaysHost extends Omit<RelayHost, 'makeRoom'> {
  /** Returns a number that is unique in the cluster. */
  readonly nextId: () => number;
}

/** The relays of one purpose, one for each process that has targets. They share a memory limit. */
export class Relays {
  readonly #host: RelaysHost;
  readonly #byProcess = new Map<string, Relay>();

  constructor(host: RelaysHost) {
    this.#host = host;
  }

  get all(): Relay[] {
    return [...this.#byProcess.values()];
  }

  get bytes(): number {
    return this.#byProcess.size === 0 ? 0 : sumOf(this.all, ({ bytes }) => bytes);
  }

  /** Makes a client a target of the relay to each process that may have it. That is usually one. */
  add(target: number): Relay[] {
    const owners = ownersOf([target], this.#host.processes.others);
    const relays = owners.map((owner) => this.#to(owner));
    for (const { targets } of relays) targets.add(target);
    return relays;
  }

  dropFinished(): void {
    for (const [name, { isFinished }] of this.#byProcess)
      if (isFinished) this.#byProcess.delete(name);
  }

  #to(process: ProcessName): Relay {
    const name = describeProcesses([process]);
    let relay = this.#byProcess.get(name);
    if (relay?.failure !== null) {
      relay = new Relay(
        { ...this.#host, makeRoom: this.#makeRoom },
        process,
        String(this.#host.nextId()),
      );
      this.#byProcess.set(name, relay);
    }
    return relay;
  }

  /** The slowest process pays, so that it does not break the relays to the others. */
  readonly #makeRoom = (bytes: number): boolean => {
    if (bytes > queuedBytesMax) return false;
    while (this.bytes + bytes > queuedBytesMax) {
      this.all.reduce((one, other) => (one.bytes >= other.bytes ? one : other)).fail(overflow);
    }
    return true;
  };
}
