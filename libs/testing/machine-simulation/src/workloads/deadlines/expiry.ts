import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { watchClockError } from './clock-error.ts';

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
      const key = `expiry-${++keys}`;
      const ttlMs = Math.ceil(stage.drawDuration());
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
