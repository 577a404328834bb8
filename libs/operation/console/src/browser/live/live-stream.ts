import type { StreamUpdate } from '../console-data.ts';

const retryMs = 1_000;
/** The node sends something every second. */
const silenceMsMax = 4_000;

/**
 * The live stream of the node. It connects again after every loss, and idles while nobody sees the
 * page.
 */
export class LiveStream {
  readonly #onUpdate: (update: StreamUpdate) => void;
  readonly #onLost: () => void;
  #source: EventSource | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(onUpdate: (update: StreamUpdate) => void, onLost: () => void) {
    this.#onUpdate = onUpdate;
    this.#onLost = onLost;
    document.addEventListener('visibilitychange', () => {
      if (document.hidden) this.#close();
      else this.#open();
    });
    this.#open();
  }

  #open(): void {
    this.#close();
    const source = new EventSource('/console/stream');
    this.#source = source;
    source.addEventListener('message', ({ data }) => {
      this.#expectMore();
      this.#onUpdate(JSON.parse(String(data)) as StreamUpdate);
    });
    source.addEventListener('error', () => this.#lost());
    this.#expectMore();
  }

  #expectMore(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#lost(), silenceMsMax);
  }

  #lost(): void {
    this.#close();
    this.#onLost();
    this.#timer = setTimeout(() => this.#open(), retryMs);
  }

  #close(): void {
    clearTimeout(this.#timer);
    this.#source?.close();
    this.#source = null;
  }
}
