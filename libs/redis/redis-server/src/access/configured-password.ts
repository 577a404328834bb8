import { hashPassword } from '@kiwi/access-control';
import type { User } from '@kiwi/access-control';
import { pause } from '@kiwi/kernel';
import type { Logger, Timers } from '@kiwi/kernel';
import { offerChange, passwordHistoryIn, rulesOfOffer } from '@kiwi/state-machine';
import type { ParameterChange, PasswordHistory, PasswordOffer } from '@kiwi/state-machine';
import { readRecord } from './user-file.ts';
import type { UserFile } from './user-file.ts';

/** The pause between two attempts. */
const retryMs = 50;
const retryMsMax = 500;
/** For about three seconds, a follower leaves the first `requirepass` of a log to the leader. */
const attemptsForLeader = 12;

export interface ConfiguredPasswordOptions {
  readonly settings: { readonly requirepass: string };
  /** The user `default` in this node's copy of the cluster's users. */
  readonly clusterDefault: () => User;
  readonly log: {
    readonly copy: { readonly list: readonly ParameterChange[] };
    readonly keepsPasswords: boolean;
    change(changes: readonly ParameterChange[]): Promise<string | null>;
  };
  /** Makes both copies current. Resolves with an error line or null. */
  readonly catchUp: () => Promise<string | null>;
  readonly isLeader: () => boolean;
  /** Has the hash of the last `requirepass` and a serial, or nothing if there was none. */
  readonly record: UserFile | null;
  readonly logger: Logger;
  readonly clock: Timers;
  /** It is called when the cluster has decided. */
  readonly onSettled: () => void;
}

/**
 * The `requirepass` of this node, from its start until the cluster has decided about it; see
 * `rulesOfOffer`. Meanwhile the node acts as if the log had its offer, so it is never open. While
 * a member runs 1.4, nothing is decided, and each node accepts its own `requirepass` as well.
 */
export class ConfiguredPassword {
  readonly settled: Promise<void>;
  readonly #options: ConfiguredPasswordOptions;
  /** The hash of the configured password. It is empty if there is none. */
  readonly #hash: string;
  readonly #wasRemoved: boolean;
  #editedAfter: number | null = null;
  #isSettled = false;
  #isRunning = false;
  #attempts = 0;
  #settle: () => void = () => undefined;
  /** The last result of `applyTo`, and what it was derived from. */
  #applied: { readonly user: User; readonly from: readonly unknown[] } | null = null;

  constructor(options: ConfiguredPasswordOptions) {
    this.#options = options;
    const { requirepass } = options.settings;
    this.#hash = requirepass === '' ? '' : hashPassword(requirepass);
    const recorded = readRecord(options.record);
    const [former = '', serial = '0'] = recorded?.split(' ') ?? [];
    this.#wasRemoved = this.#hash === '' && former !== '';
    // A new node cannot know how old its configuration is.
    if (recorded === null) this.#record(0);
    else if (this.#hash !== '' && this.#hash !== former) this.#editedAfter = Number(serial) || 0;
    this.settled = new Promise((resolve) => (this.#settle = resolve));
  }

  /** Whether a change of passwords must wait, because the offer of this node could undo it. */
  get isPending(): boolean {
    const { log, settings } = this.#options;
    return !this.#isSettled && log.keepsPasswords && settings.requirepass !== '';
  }

  get history(): PasswordHistory | null {
    return passwordHistoryIn(this.#options.log.copy.list);
  }

  /** Returns `default` as it is in force on this node. */
  applyTo(user: User): User {
    const { log, settings } = this.#options;
    if (this.#isSettled || settings.requirepass === '') return user;
    const from = [user, log.copy.list, settings.requirepass, this.#editedAfter];
    const known = this.#applied;
    if (known?.from.every((one, at) => one === from[at]) === true) return known.user;
    const rules = rulesOfOffer(this.#offer(true), user, this.history);
    this.#applied = { user: rules === null ? user : user.changed(rules, null), from };
    return this.#applied.user;
  }

  /** Offers the password to the cluster until it has decided. */
  async start(): Promise<void> {
    if (this.#isRunning || this.#isSettled) return;
    this.#isRunning = true;
    for (let ms = retryMs; !(await this.#attempt()); ms += retryMs) {
      await pause(this.#options.clock, Math.min(ms, retryMsMax));
      if (!this.#isRunning) return;
    }
    this.#isSettled = true;
    this.#options.onSettled();
    this.#settle();
  }

  stop(): void {
    this.#isRunning = false;
  }

  /** Resolves with whether the cluster has decided. */
  async #attempt(): Promise<boolean> {
    const { log, settings, catchUp, isLeader, clusterDefault } = this.#options;
    if (!log.keepsPasswords && this.#editedAfter === null) return false;
    if (settings.requirepass === '' && !this.#wasRemoved && log.keepsPasswords) return true;
    if ((await catchUp()) !== null) return false;
    if (!log.keepsPasswords) {
      // By the rules of 1.4, the edit has had its whole effect.
      this.#editedAfter = null;
      this.#record(0);
      return false;
    }
    if (settings.requirepass !== '') {
      const changes = (offer: PasswordOffer) =>
        rulesOfOffer(offer, clusterDefault(), this.history) !== null;
      const offer = this.#offer(isLeader());
      const isFirst = (this.history?.isRequired ?? null) === null && changes(this.#offer(true));
      const mayWait = isFirst && !offer.isOfLeader && offer.editedAfter === null;
      if (mayWait && this.#attempts++ < attemptsForLeader) return false;
      if (changes(offer) && (await log.change([offerChange(offer)])) !== null) return false;
    }
    this.#conclude();
    return true;
  }

  #offer(isOfLeader: boolean): PasswordOffer {
    const hash = hashPassword(this.#options.settings.requirepass);
    // A CONFIG SET since the start is newer than the edit.
    return { hash, editedAfter: hash === this.#hash ? this.#editedAfter : null, isOfLeader };
  }

  #conclude(): void {
    const { logger, clusterDefault } = this.#options;
    const { needsNoPassword, passwords } = clusterDefault().account;
    if (this.#editedAfter !== null) this.#record(this.history?.serial ?? 0);
    if (needsNoPassword) return;
    if (this.#wasRemoved) logger.warn('removed_password_kept');
    else if (this.#hash !== '' && !passwords.includes(this.#hash))
      logger.warn('configured_password_overridden');
  }

  #record(serial: number): void {
    try {
      this.#options.record?.write(this.#hash === '' ? '' : `${this.#hash} ${serial}\n`);
    } catch (error) {
      this.#options.logger.error('configured_parameters_not_recorded', { error });
    }
  }
}
