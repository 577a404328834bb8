import { stringBytes } from '@kiwi/datatypes';
import type { Processes, ProcessName, Topic } from '@kiwi/rpc';
import { askProcesses, noClient } from './ask-processes.ts';
import { killClients, relayEvents } from './client-topics.ts';
import type { RelayEvent } from './client-topics.ts';

export interface RelayHost {
  readonly processes: Processes;
  readonly atEndOfTurn: (task: () => void) => void;
  /** Returns false if an event of this size cannot be queued. */
  readonly makeRoom: (bytes: number) => boolean;
}

export const overflow = 'Too many messages wait for other nodes';

/** A question has more only if that is a single event. */
const batchBytesMax = 1024 * 1024;
const eventBytes = (text: string) => 128 + stringBytes(text.length);

interface Queued {
  readonly event: RelayEvent;
  /** Hears whether the target has got the event. */
  readonly done: ((isDelivered: boolean) => void) | undefined;
}

/**
 * An ordered stream of events for clients of one other process. It has one question in flight, and
 * never retries: after the first doubt it fails for good, and its targets are disconnected.
 */
export class Relay {
  /** Why it has failed, or null. */
  failure: string | null = null;
  /** The memory of the events that are not acknowledged. */
  bytes = 0;
  /** The clients that would miss something if it failed. */
  readonly targets = new Set<number>();
  readonly #host: RelayHost;
  readonly #process: ProcessName;
  readonly #name: string;
  readonly #queue: Queued[] = [];
  #isSending = false;

  /** @param name is unique in the cluster */
  constructor(host: RelayHost, process: ProcessName, name: string) {
    this.#host = host;
    this.#process = process;
    this.#name = name;
  }

  get isFinished(): boolean {
    return this.failure !== null || (this.targets.size === 0 && !this.#isSending);
  }

  send(type: RelayEvent['type'], target: number, text = '', done?: Queued['done']): void {
    if (!this.#host.makeRoom(eventBytes(text))) this.fail(overflow);
    if (this.failure !== null) return done?.(false);
    this.#queue.push({ event: { type, target, text }, done });
    this.bytes += eventBytes(text);
    this.flushSoon();
  }

  /** Without events, the question only renews the relay's lease. */
  flushSoon(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    this.#host.atEndOfTurn(() => void this.#flush());
  }

  fail(reason: string): void {
    if (this.failure !== null) return;
    this.failure = reason;
    this.bytes = 0;
    // If this gets lost too, the end of the lease disconnects those that hold a cache.
    if (this.targets.size > 0)
      void this.#ask(killClients, ['ID', ...[...this.targets].map(String)]);
    this.targets.clear();
    for (const { done } of this.#queue.splice(0)) done?.(false);
  }

  async #flush(): Promise<void> {
    if (this.failure !== null) return;
    const events: RelayEvent[] = [];
    let bytes = 0;
    for (const queued of this.#queue) {
      const size = eventBytes(queued.event.text);
      if (events.length > 0 && bytes + size > batchBytesMax) break;
      events.push(queued.event);
      bytes += size;
    }
    const { rows, gap } = await this.#ask(relayEvents, { name: this.#name, events });
    if (gap !== null) this.fail(gap);
    if (this.failure !== null) return;
    this.bytes -= bytes;
    const gone = new Set(rows.flat());
    for (const id of gone) this.targets.delete(id);
    for (const sent of this.#queue.splice(0, events.length))
      sent.done?.(!gone.has(sent.event.target));
    this.#isSending = false;
    if (this.#queue.length > 0) this.flushSoon();
  }

  #ask<Args, Row>(topic: Topic<Args, Row>, args: NoInfer<Args>) {
    return askProcesses(this.#host.processes, noClient, [this.#process], topic, args);
  }
}
