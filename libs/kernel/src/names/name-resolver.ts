import { errorCode, messageOf } from '../errors.ts';
import { withTimeout } from '../world/clock.ts';
import type { Cancel, Clock } from '../world/clock.ts';
import { addressInHost } from './pinned-host.ts';

/** What an SRV record names. */
export interface ServiceTarget {
  readonly host: string;
  readonly port: number;
}

/** The source of a resolver's answers. Its errors have the `code` that Node.js would give them. */
export interface NameService {
  addresses(name: string): Promise<readonly string[]>;
  targets(serviceName: string): Promise<readonly ServiceTarget[]>;
}

/** A name whose look-up is slow or fails. */
export interface NameTrouble {
  readonly name: string;
  readonly state: 'slow' | 'failed';
  /** It reads like `the look-up of db3 failed after 10.0 s with EAI_AGAIN`. */
  readonly description: string;
}

/** How long a caller waits for a new answer while there is an older one. */
const patienceMs = 100;
const slowMs = 1_000;
/** Trouble with a name that nobody has needed for this long is not reported. */
const troubleKeptMs = 60_000;
const namesMax = 4_096;
/** These say that the name is gone, so its old address may belong to a stranger. */
const finalCodes: readonly unknown[] = ['ENOTFOUND', 'ENODATA'];

interface Entry<Answer> {
  readonly name: string;
  answer: Answer | null;
  inFlight: Promise<Answer> | null;
  trouble: NameTrouble | null;
  endedAtMs: number;
  freshUntilMs: number;
}

/**
 * Looks up names for everything that dials. A look-up cannot be cancelled, so each name has at most
 * one in flight, which outlives the dials that wait for it. While the name service is slow or down,
 * callers get its last answer.
 */
export class NameResolver {
  readonly #service: NameService;
  readonly #clock: Pick<Clock, 'now' | 'schedule'>;
  readonly #hosts = new Map<string, Entry<readonly string[]>>();
  readonly #services = new Map<string, Entry<readonly ServiceTarget[]>>();
  readonly #listeners = new Set<(name: string, trouble: NameTrouble | null) => void>();

  constructor(service: NameService, clock: Pick<Clock, 'now' | 'schedule'>) {
    this.#service = service;
    this.#clock = clock;
  }

  /** The IP addresses of a host. It rejects with an error that names the look-up. */
  addresses(host: string): Promise<readonly string[]> {
    const address = addressInHost(host);
    if (address !== null) return Promise.resolve([address]);
    return this.#resolve(entryOf(this.#hosts, host), () => this.#service.addresses(host));
  }

  /** The targets of an SRV name. */
  targets(name: string): Promise<readonly ServiceTarget[]> {
    return this.#resolve(entryOf(this.#services, name), () => this.#service.targets(name));
  }

  /** The names in use whose look-ups are slow or fail. */
  get troubles(): NameTrouble[] {
    const sinceMs = this.#clock.now() - troubleKeptMs;
    return [...this.#hosts.values(), ...this.#services.values()]
      .filter(({ inFlight, endedAtMs }) => inFlight !== null || endedAtMs > sinceMs)
      .flatMap(({ trouble }) => trouble ?? []);
  }

  /** Tells when a name becomes slow or begins to fail, and with null when it is well again. */
  onChange(listener: (name: string, trouble: NameTrouble | null) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  async #resolve<Answer>(entry: Entry<Answer>, ask: () => Promise<Answer>): Promise<Answer> {
    if (entry.answer !== null && this.#clock.now() < entry.freshUntilMs) return entry.answer;
    entry.inFlight ??= this.#lookUp(entry, ask).finally(() => (entry.inFlight = null));
    const { inFlight } = entry;
    if (entry.answer === null) return inFlight;
    return withTimeout(this.#clock, patienceMs, inFlight).catch(() => entry.answer ?? inFlight);
  }

  async #lookUp<Answer>(entry: Entry<Answer>, ask: () => Promise<Answer>): Promise<Answer> {
    const { name } = entry;
    const startMs = this.#clock.now();
    const elapsed = () => `${((this.#clock.now() - startMs) / 1000).toFixed(1)} s`;
    const troubleOf = (state: NameTrouble['state'], what: string): NameTrouble => ({
      name,
      state,
      description: `the look-up of ${name} ${what}`,
    });
    // The elapsed time would blame the name service for a pause of this process. A timer runs only
    // after the answers that have arrived meanwhile.
    let isSlow = false;
    const cancel = this.#clock.schedule(slowMs, () => {
      isSlow = true;
      this.#note(entry, entry.trouble ?? troubleOf('slow', `takes more than ${elapsed()}`));
    });
    try {
      entry.answer = await ask();
      entry.freshUntilMs = isSlow ? this.#clock.now() + slowMs : -Infinity;
      this.#note(entry, isSlow ? troubleOf('slow', `took ${elapsed()}`) : null);
      return entry.answer;
    } catch (cause) {
      const code = errorCode(cause);
      if (finalCodes.includes(code)) entry.answer = null;
      const trouble = troubleOf(
        'failed',
        `failed after ${elapsed()} with ${code ?? messageOf(cause)}`,
      );
      this.#note(entry, trouble);
      // The message has no duration, so that callers can log the same problem only once.
      const message = `the look-up of ${name} failed with ${code ?? messageOf(cause)}`;
      throw Object.assign(new Error(message, { cause }), { code });
    } finally {
      cancel();
      entry.endedAtMs = this.#clock.now();
    }
  }

  #note(entry: Entry<unknown>, trouble: NameTrouble | null): void {
    const hasChanged = trouble?.state !== entry.trouble?.state;
    entry.trouble = trouble;
    if (hasChanged) for (const listener of this.#listeners) listener(entry.name, trouble);
  }
}

/** The map keeps the order of use, so the name that was needed longest ago leaves first. */
function entryOf<Answer>(entries: Map<string, Entry<Answer>>, name: string): Entry<Answer> {
  const entry = entries.get(name) ?? {
    name,
    answer: null,
    inFlight: null,
    trouble: null,
    endedAtMs: -Infinity,
    freshUntilMs: -Infinity,
  };
  entries.delete(name);
  entries.set(name, entry);
  const [oldest = name] = entries.keys();
  if (entries.size > namesMax) entries.delete(oldest);
  return entry;
}
