import type { ConnectionOptions } from 'node:tls';
import { onSharedTimer, pause, randomUuid } from '@kiwi/kernel';
import type { Cancel, Randomness } from '@kiwi/kernel';
import type { Follower } from '@kiwi/redis-server';
import type { Coordinator } from '@kiwi/coordinator';
import { haltFrame, linkFrame } from '@kiwi/state-machine';
import type { StoredFollowing } from '@kiwi/state-machine';
import { PermanentError } from './permanent-error.ts';
import { UpstreamReader } from './upstream-reader.ts';
import type { UpstreamReaderOptions } from './upstream-reader.ts';

const lookMs = 100;
const retryMs = 1_000;

export interface UpstreamLinkOptions extends Omit<UpstreamReaderOptions, 'tls'> {
  readonly random: Randomness;
  /** The certificates for connections with TLS. */
  readonly tls: () => ConnectionOptions;
}

/** An attempt to follow, or a series of them. */
interface Attempt {
  readonly host: string;
  readonly port: number;
  readonly end: AbortController;
  /** The link that it has opened last, or null. */
  link: string | null;
}

/**
 * Keeps the cluster linked to the Redis that it follows (REPLICAOF). Only the leader has a link. A
 * new leader continues at the position in the replicated state.
 */
export class UpstreamLink implements Follower {
  readonly #options: UpstreamLinkOptions;
  readonly #coordinator: Coordinator;
  #stopLooking: Cancel | null = null;
  #attempt: Attempt | null = null;

  constructor(options: UpstreamLinkOptions) {
    this.#options = options;
    this.#coordinator = options.coordinator;
  }

  start(): void {
    this.#coordinator.stateMachine.followed.onTakeover((last, isForced) => {
      // Only the node of the client logs it, so a replay of the log does not.
      if (this.#coordinator.running === null) return;
      const { host, port, data } = last;
      const offset = data === 'complete' ? last.offset : null;
      this.#options.logger.info('takeover', { host, port, data, offset, isForced });
    });
    this.#stopLooking = onSharedTimer(this.#options.clock, lookMs, () => this.#look());
  }

  stop(): void {
    this.#stopLooking?.();
    this.#end();
  }

  #look(): void {
    const state = this.#coordinator.isLeader ? this.#state : null;
    const attempt = this.#attempt;
    if (attempt !== null && (state === null || !isFor(attempt, state))) this.#end();
    if (state === null || this.#attempt !== null || state.loss?.isHalted === true) return;
    const { host, port } = state;
    this.#attempt = { host, port, end: new AbortController(), link: null };
    void this.#follow(this.#attempt);
  }

  #end(): void {
    this.#attempt?.end.abort();
    this.#attempt = null;
  }

  get #state(): StoredFollowing | null {
    return this.#coordinator.stateMachine.followed.state;
  }

  async #follow(attempt: Attempt): Promise<void> {
    const { host, port, end } = attempt;
    const { signal } = end;
    let fault: Error | null = null;
    while (!signal.aborted) {
      const isOpen = await this.#open(attempt, fault?.message ?? '');
      if (fault !== null || !isOpen) {
        await pause(this.#options.clock, retryMs, signal);
      }
      if (!isOpen || signal.aborted) continue;
      const next: Error = await this.#link(attempt).catch((error: Error) => error);
      if (next instanceof PermanentError) {
        this.#options.logger.error('following_halted', { host, port, error: next });
        return this.#halt(attempt, next);
      }
      if (!signal.aborted && next.message !== fault?.message) {
        this.#options.logger.warn('not_following', { host, port, error: next });
      }
      fault = next;
    }
  }

  /** Records a permanent error, and tries until the log has it or this node no longer leads. */
  async #halt({ link, end: { signal } }: Attempt, fault: PermanentError): Promise<void> {
    while (link !== null && this.#state?.link === link && !signal.aborted) {
      try {
        await this.#coordinator.followed.change(haltFrame.of({ link, fault: fault.message }));
        return;
      } catch {
        await pause(this.#options.clock, retryMs, signal);
      }
    }
  }

  async #link(attempt: Attempt): Promise<never> {
    const { end, link } = attempt;
    const { settings, tls } = this.#options;
    const state = this.#state;
    if (state === null || link === null || state.link !== link) {
      throw new Error('another node has taken over');
    }
    const options = { ...this.#options, tls: settings.tlsReplication ? tls() : null };
    return new UpstreamReader(options, link, end.signal).run(state);
  }

  /**
   * Opens a link in the replicated state. When it is applied, everything of earlier leaders and
   * links is applied, too, or will be refused. So the position no longer changes without this link.
   *
   * @returns false if the log accepts nothing now
   */
  async #open(attempt: Attempt, fault: string): Promise<boolean> {
    const state = this.#state;
    // A link that never came about can be used again. This saves a log entry per attempt.
    if (attempt.link !== null && state?.link === attempt.link && !state.isLinked) {
      if (state.data !== 'partial' && state.fault === fault) return true;
    }
    const id = randomUuid(this.#options.random);
    try {
      await this.#coordinator.followed.change(linkFrame.of({ link: id, fault }));
    } catch {
      return false;
    }
    attempt.link = id;
    return true;
  }
}

/** Whether an attempt is still wanted. REPLICAOF and a permanent error remove the link. */
function isFor({ host, port, link }: Attempt, state: StoredFollowing): boolean {
  if (state.loss?.isHalted === true) return false;
  return host === state.host && port === state.port && (link === null || state.link !== '');
}
