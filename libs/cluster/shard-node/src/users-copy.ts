import { User, Users } from '@kiwi/access-control';
import type { StoredUser } from '@kiwi/access-control';
import { messageOf, pause, untilSharedTimerMs } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { SharedUsers } from '@kiwi/redis-server';
import { empty, orNull, rpc, text } from '@kiwi/rpc';
import { LoggedParameters, newLogFeatures, Revocations } from '@kiwi/state-machine';
import type { ParameterChange } from '@kiwi/state-machine';
import { callTimeoutMs } from './shard-peers.ts';
import type { ShardPeers } from './shard-peers.ts';
import { logParameters, logUsers, readUsers } from './users-source.ts';

/** A process that has missed the notice of a change finds it within this time. */
const refreshMs = 1_000;
const firstRefreshMs = 100;
const encodingMsPerMebibyte = 500;
const encodingMsMax = 30_000;
const unreachable = 'CLUSTERDOWN Shard 0, which keeps the users, does not answer';
const unconfirmed = 'INDETERMINATE Shard 0 has not confirmed the change; repeat it';

/** The receiver reads the users again. The response is an error line or null. */
const refreshUsers = rpc('refreshUsers', empty, orNull(text));

/** This process's copy of the users and parameters that shard 0 keeps. */
export class UsersCopy implements SharedUsers {
  readonly copy = new Users();
  readonly revocations = new Revocations();
  readonly parameters = {
    copy: new LoggedParameters(),
    isEnabled: false,
    keepsPasswords: false,
    change: (changes: readonly ParameterChange[]) => this.#changeParameters(changes),
  };
  isFollowing = false;
  subscribedBytes = 0;
  /** Whether shard 0 has enabled the features of this release. */
  isFinalized = false;
  readonly #peers: ShardPeers;
  readonly #clock: Clock;
  readonly #spreadRevocations: () => Promise<void>;
  #index = 0;
  #digest = '';
  #adoptions = 0;
  /** When the first request since the last answer began, and when one last failed. */
  #failures: { readonly sinceMs: number; readonly untilMs: number } | null = null;

  /** @param spreadRevocations resolves when the log of every shard has those of shard 0 */
  constructor(peers: ShardPeers, clock: Clock, spreadRevocations: () => Promise<void>) {
    this.#spreadRevocations = spreadRevocations;
    this.#peers = peers;
    this.#clock = clock;
    // Nobody may do anything until the real users are known.
    this.copy.set(new User('default'));
    peers.serve(refreshUsers, () => this.refresh());
  }

  get areKnown(): boolean {
    return this.#digest !== '';
  }

  get failingMs(): number {
    return this.#failures === null ? 0 : this.#failures.untilMs - this.#failures.sinceMs;
  }

  /** A voter needs seconds to encode very many users. Only a first copy tells how many. */
  get #encodingMs(): number {
    const mebibytes = Math.floor(this.copy.memoryBytes / 2 ** 20);
    const ms = this.areKnown ? mebibytes * encodingMsPerMebibyte : this.failingMs;
    return Math.min(ms, encodingMsMax);
  }

  async keepFresh(): Promise<never> {
    for (;;) {
      const sinceMs = this.#failures?.sinceMs ?? this.#clock.now();
      const hasFailed = (await this.refresh()) !== null;
      this.#failures = hasFailed ? { sinceMs, untilMs: this.#clock.now() } : null;
      // By the wall clock, all processes ask together, so shard 0 wakes up once for all of them.
      const waitMs = untilSharedTimerMs(this.#clock.wallClock(), refreshMs);
      await pause(this.#clock, this.areKnown ? waitMs : firstRefreshMs);
    }
  }

  async refresh(): Promise<string | null> {
    const timeoutMs = callTimeoutMs + this.#encodingMs;
    for (const voter of this.#peers.votersOf(0)) {
      const answer = await this.#peers
        .call(voter, readUsers, this.#digest, timeoutMs)
        .catch(() => null);
      if (answer === null) continue;
      const { index, digest, users, parameters } = answer;
      if (index < this.#index) return null;
      // Another answer has changed the copy meanwhile.
      if (users === null && digest !== this.#digest) return this.refresh();
      this.#index = index;
      this.#digest = digest;
      this.isFollowing = answer.isFollowing;
      this.subscribedBytes = answer.subscribedBytes;
      this.isFinalized = newLogFeatures.every((one) => answer.enabledFeatures.includes(one));
      this.parameters.isEnabled = parameters !== undefined;
      this.parameters.keepsPasswords = answer.enabledFeatures.includes('ninthRevision');
      this.parameters.copy.replaceWith(parameters ?? []);
      if (users === null) return null;
      this.revocations.replaceWith(answer.revocations ?? null);
      this.copy.replaceWith(users);
      return null;
    }
    return unreachable;
  }

  async adopt(users: readonly StoredUser[], replaces: boolean): Promise<string | null> {
    // A process that does not answer may still write, so the next one is not asked at once.
    const voters = this.#peers.votersOf(0);
    const voter = voters[this.#adoptions++ % voters.length];
    if (voter === undefined) return unreachable;
    const failure = await this.#peers
      .call(voter, logUsers, { users, replaces })
      .catch(() => unreachable);
    if (failure !== null) return failure;
    await this.refreshEverywhere();
    return this.refresh();
  }

  async refreshEverywhere(): Promise<void> {
    await this.#peers.gather(refreshUsers, null);
  }

  async spreadChange(): Promise<string | null> {
    const [failure] = await Promise.all([this.refresh(), this.refreshEverywhere()]);
    try {
      if (failure !== null) throw new Error(failure);
      if (this.revocations.version > 0) await this.#spreadRevocations();
      return null;
    } catch (error) {
      const reason = messageOf(error).replaceAll(/[\r\n]/g, ' ');
      return `INDETERMINATE Shard 0 has changed the users, but some shards may not enforce that yet; repeat the command: ${reason}`;
    }
  }

  async #changeParameters(changes: readonly ParameterChange[]): Promise<string | null> {
    const peers = this.#peers;
    for (const voter of peers.votersOf(0)) {
      // A change is sent only once, because a late copy could undo a newer one.
      if ((await peers.call(voter, readUsers, this.#digest).catch(() => null)) === null) continue;
      const failure = await peers.call(voter, logParameters, { changes }).catch(() => unconfirmed);
      return failure ?? ((await this.refresh()) === null ? null : unconfirmed);
    }
    return unreachable;
  }
}
