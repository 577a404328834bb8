import { EventEmitter } from 'node:events';
import { ManualClock } from '@kiwi/kernel/testing';
import type { PageSource } from '../ports.ts';
import { CompactionService } from '../thread/compaction-service.ts';
import { Compactor } from '../thread/compactor.ts';
import type { CompactionThread } from '../thread/compactor.ts';
import type { CompactionData, FromThread, ToThread } from '../thread/messages.ts';

/** A compactor whose threads are tasks of this one. */
export class LocalCompactor {
  readonly clock = new ManualClock();
  readonly compactor: Compactor;
  /** The messages that threads have sent, and the events in the log. */
  readonly sent: FromThread['kind'][] = [];
  readonly warnings: string[] = [];
  running = 0;
  /** The thread dies instead of sending a message if this returns true. */
  dies: (message: FromThread) => boolean = () => false;

  constructor(pages: () => PageSource) {
    this.compactor = new Compactor({
      start: (data) => this.#start(data, pages),
      clock: this.clock,
      logger: { warn: (event) => void this.warnings.push(event) },
    });
  }

  #start(data: CompactionData, pages: () => PageSource): CompactionThread {
    const events = new EventEmitter();
    let hasEnded = false;
    const later = (task: () => unknown) => queueMicrotask(() => hasEnded || task());
    const service = new CompactionService(data, {
      read: (...request) => pages().readSync(...request),
      send: (message) => {
        this.sent.push(message.kind);
        later(() =>
          this.dies(message) ? events.emit('exit', 1) : events.emit('message', message),
        );
      },
    });
    this.running++;
    return Object.assign(events, {
      postMessage: (message: ToThread) =>
        later(() => service.receive(message).catch((error) => events.emit('error', error))),
      ref: () => undefined,
      unref: () => undefined,
      terminate: () => {
        hasEnded = true;
        this.running--;
      },
    });
  }
}
