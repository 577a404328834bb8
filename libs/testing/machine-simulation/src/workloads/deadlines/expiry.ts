import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

/** A deadline and a timestamp are both rounded to milliseconds. */
const roundingMs = 2;

/** Returns a function that tells, after the faults, how much too early a key may have expired. */
function watchClockError(stage: Stage): () => number {
  // A machine that has left the cluster may have been its leader.
  const machines = new Set(stage.cluster.machines);
  stage.onStir(() => stage.cluster.machines.forEach((machine) => machines.add(machine)));
  return () => {
    const aheadMs = [...machines]
      .flatMap(({ clock }) => clock.errors)
      .flatMap((error) => [error.shownFromMs - error.fromMs, error.shownToMs - error.toMs]);
    // One clock may be behind when it sets the deadline, and another one ahead later.
    return roundingMs + Math.max(0, ...aheadMs) - Math.min(0, ...aheadMs);
  };
}

/** A key that was written once, with a time to live. */
interface Mortal {
  readonly key: string;
  readonly ttlMs: number;
  readonly write: Call;
  /** The calls that were sent after the write, and got null exactly if the key was gone. */
  readonly looks: Call[];
}

/** docs/operating/operations.md promises this precision. */
const latenessMaxMs = 1_000;

const looksAt = (key: string): Command[] => [
  ['GET', key],
  ['GET', key],
  ['EVAL', "return redis.call('GET', KEYS[1])", '1', key],
  ['SET', key, 'value', 'XX', 'KEEPTTL'],
];

/** Keys with a time to live. They go neither early nor late, and never return. */
export const expiry: Workload = {
  name: 'expiry',
  start(stage) {
    const { random, scheduler, plan } = stage;
    const group = new ClientGroup(stage, 'expiry');
    const clockErrorMs = watchClockError(stage);
    const mortals: Mortal[] = [];
    let keys = 0;
    let hasDiskFailed = false;
    stage.cluster.onLog(({ event }) => void (hasDiskFailed ||= event === 'disk_failed'));

    const look = async (client: SimulatedClient, { key, looks }: Mortal): Promise<void> => {
      const call = await client.send(random.pick(looksAt(key)));
      if (call.outcome.kind === 'reply') looks.push(call);
    };
    const write: Turn = async (client) => {
      const [key, ttlMs] = [`expiry-${++keys}`, Math.ceil(stage.drawDuration())];
      const call = await client.send(['SET', key, 'value', 'PX', String(ttlMs)]);
      if (!isAcknowledged(call)) return;
      const mortal = { key, ttlMs, write: call, looks: [] };
      mortals.push(mortal);
      if (random.chance(0.7)) return;
      await group.sleep(Math.max(0, call.sentMs + ttlMs - scheduler.now + random.between(-5, 5)));
      await look(client, mortal);
    };
    const read: Turn = async (client) => {
      const some = random.shuffled(mortals.slice(-6)).slice(0, 3);
      await Promise.all(some.map((mortal) => look(client, mortal)));
    };
    for (const turn of [write, write]) group.add(turn, { slowness: 2 });
    for (const turn of [read, read]) group.add(turn);

    const check = (): Promise<void> => {
      // Keys live longer by a wrong clock, and on an only voter that cannot write to its log.
      const lateMs = plan.hasWrongClocks || hasDiskFailed ? Infinity : latenessMaxMs;
      for (const mortal of mortals) checkLife(mortal, clockErrorMs(), lateMs);
      return Promise.resolve();
    };
    const probe = async (client: SimulatedClient, key: string): Promise<void> => {
      await client.demand(['SET', key, 'value', 'PX', '5']);
      await scheduler.sleep(10);
      if ((await client.demand(['GET', key])) !== null)
        throw new Violation('liveness', `${key} does not expire`);
    };
    return running(stage, group, { probe, check });
  },
};

function checkLife({ ttlMs, write, looks }: Mortal, earlyMs: number, lateMs: number): void {
  // The calls are in the order in which they ended.
  const gone = looks.find((call) => replyOf(call) === null);
  if (gone !== undefined && gone.endedMs < write.sentMs + ttlMs - earlyMs)
    throw violationBy('expiry', 'a key expired early', write, gone);
  for (const alive of looks.filter((call) => replyOf(call) !== null)) {
    if (gone !== undefined && alive.sentMs > gone.endedMs)
      throw violationBy('expiry', 'an expired key returned', write, gone, alive);
    if (alive.sentMs > write.endedMs + ttlMs + lateMs)
      throw violationBy('expiry', 'a key outlived its deadline', write, alive);
  }
}

/** A client has got the lock. */
interface Hold {
  /** Its reply is a fencing token, or OK. */
  readonly acquire: Call;
  readonly ttlMs: number;
  release?: Call;
}

const acquireScript = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
  return false
end
return redis.call('INCR', KEYS[2])`;
const releaseScript = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`;

const acquisitions = (key: string, owner: string, ttlMs: number): Command[] => [
  ['SET', key, owner, 'NX', 'PX', String(ttlMs)],
  ['EVAL', acquireScript, '2', key, `{${key}}:token`, owner, String(ttlMs)],
];
const release = (key: string, owner: string): Command => ['EVAL', releaseScript, '1', key, owner];

/** One lock with a time to live. It has one holder at a time, and its fencing tokens grow. */
export const locks: Workload = {
  name: 'locks',
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, 'locks');
    const clockErrorMs = watchClockError(stage);
    const key = `lock-${random.integer(1, 99)}`;
    const holds: Hold[] = [];
    let owners = 0;

    const turn: Turn = async (client) => {
      const [owner, ttlMs] = [`owner-${++owners}`, Math.ceil(stage.drawDuration())];
      const acquire = await client.send(random.pick(acquisitions(key, owner, ttlMs)));
      if ((replyOf(acquire) ?? null) === null) return;
      const hold: Hold = { acquire, ttlMs };
      holds.push(hold);
      await group.sleep(ttlMs * random.pick([0, 0.1, 0.9, 1.1]));
      if (random.chance(0.9)) hold.release = await client.send(release(key, owner));
    };
    for (let left = random.integer(2, 4); left > 0; left--) group.add(turn);

    const check = (): Promise<void> => {
      for (const hold of holds) checkHold(hold, holds, clockErrorMs());
      return Promise.resolve();
    };
    return running(stage, group, { probe, check });
  },
};

function checkHold(hold: Hold, all: readonly Hold[], clockErrorMs: number): void {
  const { acquire, release: own } = hold;
  const expiresMs = ({ acquire: { sentMs }, ttlMs }: Hold) => sentMs + ttlMs - clockErrorMs;
  const heldUntilMs = (one: Hold) => Math.min(expiresMs(one), one.release?.sentMs ?? Infinity);
  if (own !== undefined && replyOf(own) === 0 && own.endedMs < expiresMs(hold))
    throw violationBy('locks', 'a holder lost its lock early', acquire, own);
  for (const other of all.filter((one) => one !== hold)) {
    const mayPrecede = (a: Hold, b: Hold) =>
      Math.max(a.acquire.sentMs, heldUntilMs(a)) <= b.acquire.endedMs;
    if (!mayPrecede(hold, other) && !mayPrecede(other, hold))
      throw violationBy('locks', 'two clients held the lock', acquire, other.acquire);
    const [token, otherToken] = [replyOf(acquire), replyOf(other.acquire)];
    if (typeof token !== 'number' || typeof otherToken !== 'number') continue;
    if (token === otherToken || (token > otherToken && acquire.endedMs < other.acquire.sentMs))
      throw violationBy('locks', 'the fencing token did not grow', acquire, other.acquire);
  }
}

async function probe(client: SimulatedClient, key: string): Promise<void> {
  for (const command of acquisitions(key, 'probe', 1_000)) await client.demand(command);
  await client.demand(release(key, 'probe'));
}
