import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { running } from '../running.ts';
import type { Workload } from '../workload.ts';
import { watchClockError } from './clock-error.ts';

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
