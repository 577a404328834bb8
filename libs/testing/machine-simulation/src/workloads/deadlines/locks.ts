// oxlint-disable-next-line no-restricted-imports -- A client reads the library, and no node does.
import { readFileSync } from 'node:fs';
import { KiwiError } from '@kiwi/kernel';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Preparation } from '../data/preparation.ts';
import { withRestored } from '../restore/restored-node.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { roundingMs, watchClockError } from './clock-error.ts';

const published = new URL('../../../../../../examples/lock/locks.lua', import.meta.url);
const loadLibrary = (): Command => ['FUNCTION', 'LOAD', 'REPLACE', readFileSync(published, 'utf8')];

/** The calls of the library for one lock and one owner. */
function callsOf(key: string, owner: string, ttlMs: number) {
  const counter = `{${key}}:counter`;
  const wakeUp = `{${key}}:wake-up`;
  return {
    acquire: ['FCALL', 'lock_acquire', '2', key, counter, owner, String(ttlMs)],
    renew: ['FCALL', 'lock_renew', '1', key, owner, String(ttlMs)],
    release: ['FCALL', 'lock_release', '2', key, wakeUp, owner],
    wait: (ms: number) => ['BLPOP', wakeUp, String(ms / 1000)],
  };
}

/** The token and the time to wait, from the reply of `lock_acquire`. */
const resultOf = (reply: PlainReply | undefined) => (reply ?? [0, 0]) as [number, number];

/** A client has got the lock. */
interface Hold {
  /** It spans all attempts with the same token of ONCE. */
  readonly acquire: Call;
  readonly token: number;
  /** By true clocks, the lock lasts at least until then. */
  expiresMs: number;
  /** The release, and any renewal that has found the lock lost. */
  readonly ends: Call[];
}

/** One lock of the published library. It has one holder at a time, and its fencing tokens grow. */
export const locks: Workload = {
  name: 'locks',
  start(stage) {
    const group = new ClientGroup(stage, 'locks');
    const lock = new Lock(stage, group);
    for (let left = stage.random.integer(2, 4); left > 0; left--)
      group.add((client) => lock.use(client));
    return running(stage, group, { probe, check: () => lock.check() });
  },
};

class Lock {
  readonly #stage: Stage;
  readonly #group: ClientGroup;
  readonly #key: string;
  readonly #clockErrorMs: () => number;
  readonly #preparation = new Preparation(() => [loadLibrary()]);
  readonly #holds: Hold[] = [];
  /** What a disaster during the faults would have left. */
  #earlierBackup: SimulatedBackupStore | null = null;
  #owners = 0;

  constructor(stage: Stage, group: ClientGroup) {
    const { random, plan, scheduler } = stage;
    this.#stage = stage;
    this.#group = group;
    this.#key = `lock-${random.integer(1, 99)}`;
    this.#clockErrorMs = watchClockError(stage);
    if (plan.backupTarget === '') return;
    scheduler.after(random.between(0.3, 0.8) * plan.troubleMs, () => {
      this.#earlierBackup = stage.backupStore.copy(random.fork());
    });
  }

  async use(client: SimulatedClient): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    if (!(await this.#preparation.ensure(client, [this.#key]))) return;
    const owner = `owner-${++this.#owners}`;
    const ttlMs = Math.ceil(stage.drawDuration());
    const calls = callsOf(this.#key, owner, ttlMs);
    const acquire = await sendOnce(client, owner, calls.acquire);
    const [token, waitMs] = resultOf(replyOf(acquire));
    if (waitMs > 0) {
      const wait = await client.send(calls.wait(Math.min(waitMs, ttlMs)));
      if ((replyOf(wait) ?? null) !== null) stage.reached('a release wakes a waiting client');
    }
    if (token === 0) return;
    const hold: Hold = { acquire, token, expiresMs: acquire.sentMs + ttlMs, ends: [] };
    this.#holds.push(hold);
    for (;;) {
      await this.#group.sleep(ttlMs * random.pick([0, 0.1, 0.9, 1.1]));
      if (random.chance(0.6)) break;
      const renew = await client.send(calls.renew);
      if (replyOf(renew) === 0) return void hold.ends.push(renew);
      if (replyOf(renew) !== 1) continue;
      hold.expiresMs = renew.sentMs + ttlMs;
      stage.reached('a lock is renewed');
    }
    if (random.chance(0.9)) hold.ends.push(await client.send(calls.release));
  }

  async check(): Promise<void> {
    const clockErrorMs = this.#clockErrorMs();
    for (const hold of this.#holds) checkHold(hold, this.#holds, clockErrorMs);
    if (clockErrorMs <= roundingMs) await this.#checkRestore();
  }

  /** The restored counter is behind, but the next token must not be. */
  async #checkRestore(): Promise<void> {
    const stage = this.#stage;
    const key = this.#key;
    const store = this.#earlierBackup;
    if (store === null) return;
    const [, call] = await withRestored(stage, store, {}, 1, async (client) => {
      await client.insist(loadLibrary());
      await client.insist(['DEL', key]);
      return client.insist(['ONCE', 'restored', ...callsOf(key, 'restored', 1).acquire]);
    }).catch((error: unknown) => {
      // The workload `restore` judges whether a refusal is justified.
      if (error instanceof KiwiError) return [];
      throw error;
    });
    if (call === undefined) return;
    stage.reached('a lock is acquired after a restore');
    const greater = this.#holds.find(({ token }) => token >= resultOf(replyOf(call))[0]);
    if (greater === undefined) return;
    throw violationBy('locks', 'the fencing token fell in a restore', greater.acquire, call);
  }
}

const attemptsMax = 3;

async function sendOnce(client: SimulatedClient, token: string, command: Command): Promise<Call> {
  const first = await client.send(['ONCE', token, ...command]);
  let last = first;
  for (let left = attemptsMax - 1; left > 0 && last.outcome.kind === 'unknown'; left--) {
    last = await client.send(first.command);
  }
  return { ...last, sentMs: first.sentMs };
}

function checkHold(hold: Hold, all: readonly Hold[], clockErrorMs: number): void {
  const { acquire, token } = hold;
  const heldUntilMs = ({ expiresMs, ends }: Hold) =>
    Math.min(expiresMs - clockErrorMs, ...ends.map(({ sentMs }) => sentMs));
  for (const end of hold.ends) {
    if (replyOf(end) === 0 && end.endedMs < hold.expiresMs - clockErrorMs)
      throw violationBy('locks', 'a holder lost its lock early', acquire, end);
  }
  const mayPrecede = (a: Hold, b: Hold) =>
    a.token < b.token && Math.max(a.acquire.sentMs, heldUntilMs(a)) <= b.acquire.endedMs;
  for (const other of all.filter((one) => one !== hold && one.token >= token)) {
    if (mayPrecede(hold, other)) continue;
    const what = 'two clients held the lock, or the fencing token did not grow';
    throw violationBy('locks', what, acquire, other.acquire);
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  const { acquire, renew, release, wait } = callsOf(key, 'probe', 1_000);
  for (const command of [loadLibrary(), acquire, renew, release, wait(10)])
    await client.demand(command);
}
